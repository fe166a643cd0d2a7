package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.Envelope;
import io.belay.journal.cycle.SummaryFile;
import io.belay.sbe.journal.CycleHeaderEncoder;
import io.belay.sbe.journal.MessageHeaderEncoder;
import io.belay.wire.Crc32c;
import io.belay.wire.TestLevel;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens journals whose files have been corrupted. */
class CorruptionTest
{
    private final Journals journals = new Journals(mode());
    private static final long SEED = Long.getLong("belay.test.seed", 1);
    private static final int FLIPS = Integer.getInteger("belay.test.flips", TestLevel.count(10, 20, 40));
    private static final int ENTRIES = 3000;

    @TempDir
    private Path directory;
    private Path root;
    private Path queue;

    /** Overridden by the subclass that tests the write mode QUEUE. */
    WriteMode mode()
    {
        return WriteMode.DIRECT;
    }

    @BeforeEach
    void write()
    {
        root = directory.resolve("journal");
        queue = root.resolve(JournalPaths.QUEUE);
        final Frames frames = new Frames();
        try (ChronicleJournal journal = journals.open(root))
        {
            for (int i = 0; i < ENTRIES / 50; i++)
            {
                Journals.append(journal, frames, 50, 400);
                journal.sync();
                if (2 > journal.cycles().stream().filter(cycle -> null != cycle.summary()).count())
                {
                    journal.housekeeping().doWork();
                }
            }

            assertTrue(journal.cycles().size() > 3);
        }
    }

    private List<Path> files() throws IOException
    {
        return JournalPaths.cycleFilesIn(queue);
    }

    private void uncleanStop() throws IOException
    {
        Files.delete(root.resolve(JournalPaths.CLEAN_STOP));
    }

    private static void flip(final Path file, final long offset, final int mask) throws IOException
    {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE))
        {
            final ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, offset);
            one.put(0, (byte)(one.get(0) ^ mask)).flip();
            channel.write(one, offset);
        }
    }

    private static int offsetOf(final Path path, final int entries) throws IOException
    {
        try (CycleFile file = CycleFile.open(path))
        {
            final CycleCursor cursor = file.cursor();
            for (int i = 0; i < entries; i++)
            {
                assertEquals(CycleCursor.Step.ENTRY, cursor.next());
            }

            return cursor.messageOffset();
        }
    }

    private String refusal()
    {
        final String message =
            assertThrows(CorruptJournalException.class, () -> journals.open(root).close()).getMessage();
        assertTrue(message.contains("sequence"), message);

        return message;
    }

    @Test
    void shouldReportLocationAndSequenceOfCorruptFsyncedEntry() throws Exception
    {
        uncleanStop();
        final Path third = files().get(2);
        flip(third, offsetOf(third, 10) + 100, 4);

        final String message = refusal();
        assertTrue(message.contains(third.getFileName().toString()), message);
        assertTrue(message.contains("offset"), message);
        assertTrue(message.contains("belay verify"), message);
    }

    @Test
    void shouldRefuseCorruptLastEntryAfterCleanShutdown() throws Exception
    {
        final Path last = files().get(files().size() - 1);
        flip(last, offsetOf(last, 20), 1);

        assertTrue(refusal().contains(last.getFileName().toString()));
    }

    @Test
    void shouldDropCorruptLastEntryAfterUncleanShutdown() throws Exception
    {
        uncleanStop();
        final Path last = files().get(files().size() - 1);
        int entries = 0;
        try (CycleFile file = CycleFile.open(last))
        {
            final CycleCursor cursor = file.cursor();
            while (CycleCursor.Step.ENTRY == cursor.next())
            {
                entries++;
            }
        }

        flip(last, offsetOf(last, entries) + 50, 1);
        journals.checkRecovers(root, ENTRIES - 1, "last entry damaged");
    }

    @Test
    void shouldRefuseCorruptCycleHeader() throws Exception
    {
        uncleanStop();
        final Path third = files().get(2);
        try (CycleFile file = CycleFile.open(third))
        {
            flip(third, file.cursor().offset() - 100, 8);
        }

        assertTrue(refusal().contains(third.getFileName().toString()));
    }

    @Test
    void shouldRefuseMissingFirstHeaderPage() throws Exception
    {
        uncleanStop();
        final Path first = files().get(0);
        try (FileChannel channel = FileChannel.open(first, StandardOpenOption.WRITE))
        {
            channel.write(ByteBuffer.allocate(4096), 0);
        }

        refusal();
    }

    @Test
    void shouldRefuseWhenAFileInTheMiddleIsMissing() throws Exception
    {
        uncleanStop();
        Files.delete(files().get(2));

        assertTrue(refusal().contains("missing"));
    }

    @Test
    void shouldRefuseWhenTheLastFileIsMissingAfterACleanStop() throws Exception
    {
        Files.delete(files().get(files().size() - 1));

        refusal();
    }

    @Test
    void shouldRefuseWhenAllFilesAreMissing() throws Exception
    {
        for (final Path file : files())
        {
            Files.delete(file);
        }

        uncleanStop();
        refusal();
    }

    @Test
    void shouldRefuseWhenAFileInTheMiddleIsEmpty() throws Exception
    {
        uncleanStop();
        Files.write(files().get(2), new byte[0]);

        refusal();
    }

    @Test
    void shouldSkipTrailingEmptyAndZeroedFiles() throws Exception
    {
        uncleanStop();
        Files.write(queue.resolve("20371231-235958B.cq4"), new byte[0]);
        Files.write(queue.resolve("20371231-235959B.cq4"), new byte[1 << 20]);
        // No cycle number has one of these names.
        Files.write(queue.resolve("29991231-235958B.cq4"), new byte[0]);
        Files.write(queue.resolve("29991231-235959B.cq4"), new byte[1 << 20]);

        journals.checkRecovers(root, ENTRIES, "empty files");
    }

    @Test
    void shouldRefuseAFileOfAnotherJournal() throws Exception
    {
        final long tomorrowMs = System.currentTimeMillis() + 86_400_000;
        try (ChronicleJournal other =
            ChronicleJournal.open(journals.small(directory.resolve("other")), () -> tomorrowMs))
        {
            Journals.append(other, new Frames(), 10, 10);
        }

        final Path stray = JournalPaths.cycleFilesIn(directory.resolve("other").resolve(JournalPaths.QUEUE)).get(0);
        Files.copy(stray, queue.resolve(stray.getFileName()));

        assertTrue(assertThrows(CorruptJournalException.class, () -> journals.open(root).close())
            .getMessage().contains("belongs to journal"));
    }

    @Test
    void shouldRefuseNewerFormatWithMessage() throws Exception
    {
        uncleanStop();
        makeNewer(files().get(3));

        final String message =
            assertThrows(NewerFormatException.class, () -> journals.open(root).close()).getMessage();
        assertTrue(message.contains("format 3"), message);
    }

    private static void makeNewer(final Path path) throws IOException
    {
        final int envelope;
        try (CycleFile file = CycleFile.open(path))
        {
            final CycleCursor cursor = new CycleCursor(
                file.bytes(), 0, file.firstSequence() - 1, false);
            assertEquals(CycleCursor.Step.ENTRY, cursor.next());
            envelope = cursor.messageOffset() - Envelope.LENGTH;
        }

        final byte[] bytes = Files.readAllBytes(path);
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        new CycleHeaderEncoder()
            .wrap(buffer, envelope + Envelope.LENGTH + MessageHeaderEncoder.ENCODED_LENGTH).formatVersion(3);
        buffer.putInt(
            envelope + Envelope.CRC_OFFSET,
            new Crc32c().compute(
                buffer, envelope + Envelope.LENGTH_OFFSET,
                Envelope.LENGTH - Envelope.LENGTH_OFFSET + Envelope.length(buffer, envelope)),
            ByteOrder.LITTLE_ENDIAN);
        Files.write(path, bytes);
    }

    @Test
    void shouldRestoreCorruptEndMark() throws Exception
    {
        uncleanStop();
        final Path third = files().get(2);
        final int end;
        try (CycleFile file = CycleFile.open(third))
        {
            final CycleCursor cursor = file.cursor();
            while (CycleCursor.Step.ENTRY == cursor.next())
            {
                Thread.onSpinWait();
            }

            end = cursor.offset();
        }

        flip(third, end + 3, 0x40);
        journals.checkRecovers(root, ENTRIES, "end mark");
        flip(root.resolve(JournalPaths.CYCLES).resolve(third.getFileName()), end + 3, 0x40);
        journals.checkRecovers(root, ENTRIES + 6, "end mark of a settled file");
    }

    @Test
    void shouldRebuildCorruptSummary() throws Exception
    {
        final Path summary = CycleName.summary(files().get(1));
        flip(summary, 40, 1);
        assertNull(SummaryFile.read(files().get(1)));

        journals.checkRecovers(root, ENTRIES, "summary");
        try (ChronicleJournal journal = journals.open(root))
        {
            Journals.append(journal, new Frames(), 1, 10);
            journal.sync();
            while (0 < journal.housekeeping().doWork())
            {
                Thread.onSpinWait();
            }

            assertTrue(journal.cycles().stream().limit(journal.cycles().size() - 1L)
                .allMatch(cycle -> null != cycle.summary()));
        }
    }

    @Test
    void shouldNeverDeliverWrongEntryAfterAnyBitFlip() throws Exception
    {
        System.out.println("seed " + SEED);
        final Random random = new Random(SEED);
        int refused = 0;
        for (int i = 0; i < FLIPS; i++)
        {
            final Path copy = directory.resolve("copy");
            PowerCutTest.copy(root, copy);
            final List<Path> targets;
            try (Stream<Path> all = Files.walk(copy))
            {
                targets = all.filter(path -> Files.isRegularFile(path) && size(path) > 0).sorted().toList();
            }

            final Path target = targets.get(random.nextInt(targets.size()));
            final long offset = (long)(random.nextDouble() * Math.min(size(target), 450_000));
            flip(target, offset, 1 << random.nextInt(8));
            refused += isRefused(copy, "seed " + SEED + ", flip " + i + " at " + offset + " of " + target) ? 1 : 0;
            PowerCutTest.delete(copy);
        }

        final int count = refused;
        assertTrue(count > FLIPS / 10, () -> "only " + count + " flips were noticed");
    }

    private boolean isRefused(final Path copy, final String what)
    {
        try (ChronicleJournal journal = journals.open(copy))
        {
            assertEquals(ENTRIES, Journals.readAll(journal.newReader(1)), what);
            Journals.append(journal, new Frames(), 3, 10);
            journal.sync();
            assertEquals(ENTRIES + 3, Journals.readAll(journal.newReader(ENTRIES - 10)), what);

            return false;
        }
        catch (final CorruptJournalException | NewerFormatException ex)
        {
            return true;
        }
    }

    private static long size(final Path path)
    {
        return path.toFile().length();
    }
}
