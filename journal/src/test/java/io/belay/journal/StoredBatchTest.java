package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.journal.cycle.Envelope;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.cycle.ReadAhead;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoredBatchTest
{
    private static final int COUNT = 10;

    @TempDir
    private Path directory;
    private final Journals journals = new Journals(mode());
    private final Frames frames = new Frames();
    private final StableDisk disk = new StableDisk();

    WriteMode mode()
    {
        return WriteMode.DIRECT;
    }

    @Test
    void shouldRejectABatchPassedAsAnEntry()
    {
        try (ChronicleJournal journal = open())
        {
            final FrameBatch batch = frames.batch(1, COUNT, 100, true);
            assertThrows(IllegalArgumentException.class, () -> journal.append(batch.buffer(), 0, batch.length()));
            assertEquals(0, journal.appendedSequence());
        }
    }

    @Test
    void shouldDropAllFramesOfATornBatch() throws IOException
    {
        final Path image = corruptBatchAt(22);

        assertEquals(0, FuzzImage.verify(image));
        try (ChronicleJournal journal = journals.open(image))
        {
            assertEquals(21, Journals.readAll(journal.newReader(1)));
        }
    }

    @Test
    void shouldRefuseToOpenIfALaterBatchProvesThatACorruptOneWasDurable() throws IOException
    {
        final Path image = corruptBatchAt(12);

        assertEquals(3, FuzzImage.verify(image));
        final String message = assertThrows(CorruptJournalException.class, () -> journals.open(image)).getMessage();
        assertTrue(message.startsWith("sequence 12 is lost"), message);
    }

    @ParameterizedTest
    @ValueSource(ints = {12, 15})
    void shouldDetectCorruptionWhenAReaderStartsInsideTheBatch(final int sequenceInBatch) throws IOException
    {
        try (JournalReader reader = JournalFiles.open(corruptBatchAt(12)).newReader(sequenceInBatch))
        {
            assertThrows(CorruptJournalException.class, () -> reader.poll((sequence, buffer, offset, length) -> true, 100));
            assertEquals(sequenceInBatch, reader.nextSequence());
        }
    }

    @ParameterizedTest
    @CsvSource({"2, 2, '[2, 12]'", "5, 2, [12]", "2, 7, [12]", "2, 12, [12]", "2, 13, []"})
    void shouldReadWholeBatchesAheadUpToACorruptOne(final int from, final int firstAccepted, final String expected)
        throws IOException
    {
        final List<Long> batches = new ArrayList<>();
        final EntryHandler handler = new EntryHandler()
        {
            private long next = from;
            private boolean isBackPressured;

            @Override
            public boolean onEntry(final long sequence, final DirectBuffer buffer, final int offset, final int length)
            {
                assertEquals(List.of(next, next), List.of(sequence, Entry.txid(buffer, offset)));
                assertTrue(new Crc32c().matches(buffer, offset, length));
                isBackPressured = !isBackPressured;
                next += isBackPressured ? 0 : 1;

                return !isBackPressured;
            }

            @Override
            public boolean acceptsBatch()
            {
                return next >= firstAccepted;
            }

            @Override
            public void onBatch(final long firstSequence, final FrameBatch batch, final int count)
            {
                batches.add(firstSequence);
                EntryHandler.super.onBatch(firstSequence, batch, 1);
                next = firstSequence + count;
            }
        };

        try (JournalReader reader = ReadAhead.start(JournalFiles.open(corruptBatchAt(22)).newReader(from)))
        {
            assertThrows(CorruptJournalException.class, () ->
            {
                while (reader.nextSequence() <= 22)
                {
                    YieldingIdleStrategy.INSTANCE.idle(reader.poll(handler, 3));
                }
            });
            assertEquals(22, reader.nextSequence());
            assertEquals(expected, batches.toString());
        }
    }

    @Test
    void shouldReportAMalformedBatchWhoseChecksumsAreValid() throws IOException
    {
        final Path path = new JournalPaths(imageOfThreeBatches()).cycleFiles().get(1);
        final int envelope = offsetOf(path, 2) + Integer.BYTES;
        final UnsafeBuffer bytes = new UnsafeBuffer(Files.readAllBytes(path));
        final Crc32c crc = new Crc32c();
        for (final int field : new int[]{Entry.PREFIX_LENGTH, FrameBatch.FRAMES_OFFSET - Integer.BYTES, FrameBatch.FRAMES_OFFSET})
        {
            for (final short value : new short[]{0, COUNT - 1, COUNT + 1, -1})
            {
                final FrameBatch batch = frames.batch(2, COUNT, 100, true);
                final UnsafeBuffer malformed = new UnsafeBuffer(batch.buffer(), 0, batch.length());
                malformed.putShort(field, value);
                crc.seal(malformed, 0, malformed.capacity());
                Envelope.encode(bytes, envelope, 2, 0, malformed, 0, malformed.capacity(), crc);
                try (CycleFile file = CycleFile.open(Files.write(path, bytes.byteArray())))
                {
                    assertEquals(CycleCursor.Step.DEFECT, file.cursor().next(), value + " at offset " + field);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAccountForEveryFrameWhenTheDiskIsFull(final boolean isCompact)
    {
        try (ChronicleJournal journal = openInBatchFormat())
        {
            disk.usableBytes(0);
            assertThrows(JournalFullException.class, () ->
            {
                while (true)
                {
                    journal.appendBatch(frames.batch(journal.appendedSequence() + 1, 1000, 1, isCompact));
                }
            });

            journal.sync();
            assertEquals(journal.appendedSequence(), Journals.readAll(journal.newReader(1)));
            assertEquals(journal.appendedSequence(), CutDisk.lastTxid(journal));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheOlderFormatUnlessABatchIsBothCompactAndAllowed(final boolean isAllowed) throws IOException
    {
        try (ChronicleJournal journal = open())
        {
            journal.allowStoredBatches(isAllowed);
            while (journal.cycles().size() < 3)
            {
                Journals.runHousekeeping(journal);
                journal.appendBatch(frames.batch(journal.appendedSequence() + 1, 100, 101, !isAllowed));
            }

            journal.sync();
            assertEquals(List.of(1L, 1L, 1L), formats(journal));
            assertEquals(journal.appendedSequence(), Journals.readAll(journal.newReader(1)));
        }
    }

    @Test
    void shouldNotWaitForAFileToChangeTheFormat() throws IOException
    {
        try (ChronicleJournal journal = open())
        {
            journal.allowStoredBatches(true);
            appendBatch(journal);
            appendBatch(journal);
            assertEquals(List.of(1L), formats(journal));

            Journals.runHousekeeping(journal);
            appendBatch(journal);
            assertEquals(List.of(1L, 2L), formats(journal));
        }
    }

    @Test
    void shouldNotStartAFileEachTimeTheSwitchIsToggled() throws IOException
    {
        try (ChronicleJournal journal = openInBatchFormat())
        {
            for (int i = 0; i < 10; i++)
            {
                Journals.runHousekeeping(journal);
                journal.allowStoredBatches(1 == i % 2);
                appendBatch(journal);
            }

            assertEquals(List.of(1L, 2L, 1L), formats(journal));
            assertEquals(journal.appendedSequence(), Journals.readAll(journal.newReader(1)));
        }
    }

    @Test
    void shouldCountTheWholeAllocationOfAFileThatAFormatChangeEnded()
    {
        final JournalConfig small = journals.small(directory);
        final JournalConfig config = small.withRetention(small.cycleBytes() * 3L / 2, 0);
        try (ChronicleJournal journal = ChronicleJournal.open(config, SystemEpochClock.INSTANCE))
        {
            journal.retainFrom(1);
            journal.allowStoredBatches(true);
            while (journal.cycles().size() < 3)
            {
                journal.appendBatch(frames.batch(journal.appendedSequence() + 1, COUNT, 2000, true));
                journal.sync();
                Journals.runHousekeeping(journal);
            }

            assertEquals(config.cycleBytes(), journal.heldBytes(1));
        }

        try (ChronicleJournal journal = ChronicleJournal.open(config, SystemEpochClock.INSTANCE))
        {
            appendBatch(journal); // After a restart, retention waits until another file is sealed.
            Journals.runHousekeeping(journal);
            assertEquals(COUNT + 1, journal.firstSequence());
        }
    }

    @Test
    void shouldReadFromEverySequenceAndRepeatADeclinedFrame()
    {
        try (ChronicleJournal journal = openInBatchFormat())
        {
            journal.appendBatch(frames.batch(12, 1, 5000, true));
            journal.appendBatch(frames.batch(13, 3, 0, true));
            journal.appendBatch(frames.batch(16, 3, Journals.ENTRY_MAX / 2, true));
            appendBatch(journal);
            for (long from = 1; from <= journal.appendedSequence(); from++)
            {
                final JournalReader reader = journal.newReader(from);
                assertEquals(0, reader.poll((sequence, buffer, offset, length) -> false, 1));
                assertEquals(0, reader.poll((sequence, buffer, offset, length) -> false, 1));
                assertEquals(28, Journals.readAll(reader));
            }
        }
    }

    @Test
    void shouldSealVerifyAndRecoverMixedFiles()
    {
        final byte[] clients;
        try (ChronicleJournal journal = open())
        {
            for (int i = 0; i < 30; i++)
            {
                Journals.appendMixed(journal, frames, 100, 301 + i);
                journal.sync();
                Journals.runHousekeeping(journal);
            }

            assertNotNull(journal.cycles().get(2).summary());
            clients = journal.markets().get(Frames.MARKET).clientsAsOf(3000, 3000);
        }

        assertEquals(0, FuzzImage.verify(directory.resolve("journal")));
        try (ChronicleJournal journal = open())
        {
            assertEquals(3000, Journals.readAll(journal.newReader(1)));
            assertArrayEquals(clients, journal.markets().get(Frames.MARKET).clientsAsOf(3000, 3000));
        }
    }

    @Test
    void shouldBeOneDocumentForChroniclesTailer()
    {
        try (ChronicleJournal journal = openInBatchFormat())
        {
            appendBatch(journal);
            journal.appendBatch(frames.batch(22, 2, 100, false));
        }

        // The header of each file repeats the preceding sequence.
        assertEquals(List.of(0L, 1L, 1L, 2L, 12L, 22L, 23L), QueuePreambleTest.tailedSequences(directory));
    }

    private ChronicleJournal open()
    {
        return journals.open(directory.resolve("journal"), disk);
    }

    /** Sequence 1 is in the first file, and a batch from 2 to 11 in the second. */
    private ChronicleJournal openInBatchFormat()
    {
        final ChronicleJournal journal = open();
        journal.allowStoredBatches(true);
        Journals.runHousekeeping(journal);
        journal.appendBatch(frames.batch(1, 1, 100, true));
        appendBatch(journal);

        return journal;
    }

    private void appendBatch(final ChronicleJournal journal)
    {
        journal.appendBatch(frames.batch(journal.appendedSequence() + 1, COUNT, 100, true));
        journal.sync();
    }

    private Path imageOfThreeBatches() throws IOException
    {
        final Path image = directory.resolve("image");
        try (ChronicleJournal journal = openInBatchFormat())
        {
            appendBatch(journal);
            appendBatch(journal);
            disk.cut(directory.resolve("journal"), image);
        }

        return image;
    }

    /** Flips a bit in the last payload of a batch. */
    private Path corruptBatchAt(final long sequence) throws IOException
    {
        final Path image = imageOfThreeBatches();
        final Path path = new JournalPaths(image).cycleFiles().get(1);
        final byte[] bytes = Files.readAllBytes(path);
        bytes[offsetOf(path, sequence) + frames.batch(sequence, COUNT, 100, true).length()] ^= 1;
        Files.write(path, bytes);

        return image;
    }

    private static int offsetOf(final Path path, final long sequence) throws IOException
    {
        try (CycleFile file = CycleFile.open(path))
        {
            final CycleCursor cursor = file.cursor();
            while (cursor.sequence() < sequence)
            {
                assertEquals(CycleCursor.Step.ENTRY, cursor.next());
            }

            return cursor.offset();
        }
    }

    private static List<Long> formats(final ChronicleJournal journal) throws IOException
    {
        final List<Long> formats = new ArrayList<>();
        for (final Cycle cycle : journal.cycles())
        {
            try (CycleFile file = CycleFile.open(cycle.path()))
            {
                formats.add(file.formatVersion());
            }
        }

        return formats;
    }
}
