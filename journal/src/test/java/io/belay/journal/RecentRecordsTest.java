package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;

import io.belay.journal.cycle.CycleCatalog;
import io.belay.journal.internal.access.JournalParts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reader that starts near the end of a journal does not search a file from its start. */
class RecentRecordsTest
{
    private static final long IDLE = 99;
    private static final int PAYLOAD_BYTES = 1000;
    /** More frames than there are between two marks. */
    private static final int NEAR = 300;

    private final Frames frames = new Frames();

    @TempDir
    private Path directory;

    @Test
    void shouldFindEveryRecentPositionOfBusyIdleAndUnknownMarkets()
    {
        try (ChronicleJournal journal = open(8 << 20))
        {
            journal.append(frames.buffer(), 0, frames.frame(IDLE, 1, 1, PAYLOAD_BYTES));
            append(journal, 1, 3000);

            for (long position = 1; position <= 3001; position++)
            {
                assertNear(position + 1, journal.sequenceNotAfter(Frames.MARKET, position));
            }

            assertEquals(1, journal.sequenceNotAfter(IDLE, 1));
            assertNear(3002, journal.sequenceNotAfter(IDLE, 2));
            assertNear(3002, journal.sequenceNotAfter(IDLE + 1, 1));
        }
    }

    @Test
    void shouldFindTheLiveEntryOfASupersededPosition()
    {
        try (ChronicleJournal journal = open(8 << 20))
        {
            append(journal, 1, 2000);
            journal.append(frames.buffer(), 0, frames.superseded(Frames.MARKET, 1000, 1000));
            append(journal, 1000, 2000);

            assertNear(999, journal.sequenceNotAfter(Frames.MARKET, 999));
            for (long position = 1000; position <= 2000; position++)
            {
                final long live = position + 1002;
                assertTrue(journal.sequenceNotAfter(Frames.MARKET, position) <= live, "position " + position);
            }

            assertNear(2902, journal.sequenceNotAfter(Frames.MARKET, 1900));
        }
    }

    @Test
    void shouldNameNoSequenceBeyondTheDurableEntries()
    {
        try (ChronicleJournal journal = open(8 << 20))
        {
            for (int i = 1; i <= 1000; i++)
            {
                journal.append(frames.buffer(), 0, frames.frame(i, PAYLOAD_BYTES));
            }

            assertEquals(1, journal.sequenceNotAfter(Frames.MARKET, 1000));
        }
    }

    @Test
    void shouldReadFromAnySequenceOfBatchesInSeveralFilesWhenOldMarksAreOverwritten()
    {
        try (ChronicleJournal journal = open(4 << 20))
        {
            journal.allowStoredBatches(true);
            for (int first = 1; first <= 20_000; first += 10)
            {
                journal.appendBatch(frames.batch(first, 10, PAYLOAD_BYTES, true));
            }

            journal.sync();
            for (long position = 1; position <= 20_000; position += 333)
            {
                assertTrue(journal.sequenceNotAfter(Frames.MARKET, position) <= position, "position " + position);
                assertReads(journal, position);
            }

            assertNear(19_000, journal.sequenceNotAfter(Frames.MARKET, 19_000));
        }
    }

    /** The damage shows whether the reader has passed the start of the file. */
    @Test
    void shouldSkipTheStartOfAFileUntilItIsReplaced() throws IOException
    {
        try (ChronicleJournal journal = open(2 << 20))
        {
            append(journal, 1, 2500);
            while (journal.housekeeping().doWork() > 0)
            {
                Thread.onSpinWait();
            }

            final Cycle sealed = journal.cycles().get(0);
            try (RandomAccessFile file = new RandomAccessFile(sealed.path().toFile(), "rw"))
            {
                file.seek(800_000);
                file.write(new byte[4 * PAYLOAD_BYTES]);
            }

            assertReads(journal, 1500);

            JournalParts.get(journal, CycleCatalog.class).onReplacing(sealed.summary());
            assertThrows(CorruptJournalException.class, () -> assertReads(journal, 1500));
            assertReads(journal, 2500);
        }
    }

    private ChronicleJournal open(final int cycleBytes)
    {
        return ChronicleJournal.open(
            JournalConfig.of(directory).withEntryBytesMax(64 << 10).withCycleBytes(cycleBytes), () -> 1_800_000_000_000L);
    }

    private void append(final Journal journal, final long first, final long last)
    {
        for (long position = first; position <= last; position++)
        {
            journal.append(frames.buffer(), 0, frames.frame(position, PAYLOAD_BYTES));
        }

        journal.sync();
    }

    private void assertReads(final Journal journal, final long sequence)
    {
        try (JournalReader reader = journal.newReader(sequence))
        {
            assertEquals(1, reader.poll((found, buffer, offset, length) -> frames.matches(buffer, offset, length, sequence), 1));
        }
    }

    private static void assertNear(final long sequence, final long found)
    {
        assertTrue(found <= sequence && found > sequence - NEAR, found + " for " + sequence);
    }
}
