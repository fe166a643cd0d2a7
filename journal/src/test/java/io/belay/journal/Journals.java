package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Random;

import io.belay.journal.disk.Disk;
import org.agrona.concurrent.SystemEpochClock;

/** Creates, fills and checks small journals. */
final class Journals
{
    static final int ENTRY_MAX = 32 << 10;

    private final WriteMode mode;

    Journals(final WriteMode mode)
    {
        this.mode = mode;
    }

    /** Files of 512 KiB, mapped in two and a half blocks, so that batches cross blocks and files all the time. */
    JournalConfig small(final Path directory)
    {
        return JournalConfig.of(directory)
            .withEntryBytesMax(ENTRY_MAX).withCycleBytes(512 << 10).withBlockBytes(272 << 10).withReserveBytes(0)
            .withWriteMode(mode);
    }

    ChronicleJournal open(final Path directory)
    {
        return ChronicleJournal.open(small(directory), SystemEpochClock.INSTANCE);
    }

    ChronicleJournal open(final Path directory, final Disk disk)
    {
        return ChronicleJournal.open(small(directory), SystemEpochClock.INSTANCE, JournalListener.NONE, disk);
    }

    private Journals other()
    {
        return new Journals(WriteMode.QUEUE == mode ? WriteMode.DIRECT : WriteMode.QUEUE);
    }

    static void append(final Journal journal, final Frames frames, final long count, final int payloadLength)
    {
        for (long i = 0; i < count; i++)
        {
            final long number = journal.appendedSequence() + 1;
            assertEquals(number, journal.append(frames.buffer(), 0, frames.frame(number, payloadLength)));
        }
    }

    /** Appends a mix of single frames, compact batches and other batches. */
    static void appendMixed(final ChronicleJournal journal, final Frames frames, final long count, final int payloadLength)
    {
        journal.allowStoredBatches(true);
        final long last = journal.appendedSequence() + count;
        final Random random = new Random(last);
        while (journal.appendedSequence() < last)
        {
            final int size = (int)Math.min(last - journal.appendedSequence(), 1 + random.nextInt(8));
            if (1 == size)
            {
                append(journal, frames, 1, payloadLength);
            }
            else
            {
                journal.appendBatch(frames.batch(journal.appendedSequence() + 1, size, payloadLength, random.nextInt(4) > 0));
            }
        }
    }

    /** Runs housekeeping until it has no work left. */
    static void runHousekeeping(final ChronicleJournal journal)
    {
        while (0 < journal.housekeeping().doWork())
        {
            Thread.onSpinWait();
        }
    }

    /** Reads and verifies all remaining entries, closes the reader, and returns the last sequence. */
    static long readAll(final JournalReader reader)
    {
        final Frames frames = new Frames();
        try (reader)
        {
            while (0 < reader.poll((sequence, buffer, offset, length) ->
            {
                assertTrue(frames.matches(buffer, offset, length, sequence), () -> "sequence " + sequence);
                return true;
            }, 1000))
            {
                Thread.onSpinWait();
            }

            return reader.nextSequence() - 1;
        }
    }

    /**
     * Opens the image of a power cut, and checks that no acknowledged entry is missing and that appends succeed. Then repeats the
     * check in the other write mode.
     */
    void checkRecovers(final Path image, final long acknowledged, final String what)
    {
        final Frames frames = new Frames();
        for (int round = 0; round < 2; round++)
        {
            try (ChronicleJournal journal = (0 == round ? this : other()).open(image))
            {
                final long last = journal.durableSequence();
                assertTrue(
                    last >= acknowledged, () -> what + ": " + acknowledged + " acknowledged, " + last + " recovered");
                assertEquals(last, readAll(journal.newReader(1)), what);
                assertEquals(
                    last, null == journal.markets().get(Frames.MARKET) ? 0 :
                        journal.markets().get(Frames.MARKET).lastTxid(), what);

                append(journal, frames, 3, 100);
                journal.sync();
                assertEquals(last + 3, readAll(journal.newReader(1)), what);
            }
        }
    }
}
