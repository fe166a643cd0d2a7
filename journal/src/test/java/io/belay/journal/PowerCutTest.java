package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.belay.journal.chronicle.JournalScan;
import io.belay.journal.cycle.JournalPaths;
import io.belay.wire.TestLevel;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Recovers from simulated power cuts. Each image has the fsynced data, and possibly other pages that the kernel has written back.
 */
class PowerCutTest
{
    private final Journals journals = new Journals(mode());
    private static final long SEED = Long.getLong("belay.test.seed", 1);
    private static final int ROUNDS = Integer.getInteger("belay.test.cuts", TestLevel.count(4, 4, 8));
    /** In bytes. It divides no entry's length, so the cuts reach every offset within an entry. */
    private static final int CUT_STEP = 7;

    @TempDir
    private Path directory;
    private final StableDisk disk = new StableDisk();
    private final Frames frames = new Frames();

    /** Overridden by the subclass that tests the write mode QUEUE. */
    WriteMode mode()
    {
        return WriteMode.DIRECT;
    }

    @Test
    void shouldFsyncEveryByteBeforeSyncReturns() throws Exception
    {
        final Path root = directory.resolve("journal");
        try (ChronicleJournal journal = journals.open(root, disk))
        {
            int cycles = 0;
            int checked = 0;
            for (int i = 1; i <= 120; i++)
            {
                Journals.appendMixed(journal, frames, i % 64, i * 37 % 900);
                journal.sync();
                final boolean hasRolled = journal.cycles().size() != cycles;
                cycles = journal.cycles().size();
                if (hasRolled || 0 == i % 10)
                {
                    final Path image = directory.resolve("image-" + i);
                    disk.cut(root, image);
                    journals.checkRecovers(image, journal.durableSequence(), "batch " + i);
                    delete(image);
                    checked++;
                }
            }

            final int rolls = cycles;
            assertTrue(rolls > 2, () -> "only " + rolls + " files");
            assertTrue(checked > 12);
        }
    }

    @Test
    void shouldKeepAcknowledgedEntriesWhenPagesAreTornAndReordered() throws Exception
    {
        final Random random = new Random(SEED);
        System.out.println("seed " + SEED);
        final Path root = directory.resolve("journal");
        try (ChronicleJournal journal = journals.open(root, disk))
        {
            for (int i = 0; i < ROUNDS; i++)
            {
                Journals.appendMixed(journal, frames, random.nextInt(200), random.nextInt(2000));
                if (random.nextInt(3) > 0)
                {
                    journal.sync();
                    if (random.nextBoolean())
                    {
                        journal.housekeeping().doWork();
                    }

                    Journals.appendMixed(journal, frames, random.nextInt(100), random.nextInt(2000));
                }

                final Path image = directory.resolve("image-" + i);
                disk.cut(root, image, random, 0.3);
                journals.checkRecovers(image, journal.durableSequence(), "seed " + SEED + ", round " + i);
                delete(image);
            }
        }
    }

    @Test
    void shouldKeepAcknowledgedEntriesWhenPowerFailsDuringFsync() throws Exception
    {
        final Random random = new Random(SEED);
        System.out.println("seed " + SEED);
        final Path root = directory.resolve("journal");
        final long[] acknowledged = {0};
        try (ChronicleJournal journal = journals.open(root, disk))
        {
            final int[] cuts = {0};
            disk.beforeFsync(() ->
            {
                if (0 == random.nextInt(3))
                {
                    cut(root, random, directory.resolve("image-" + ++cuts[0]), acknowledged[0]);
                }
            });
            while (cuts[0] < ROUNDS)
            {
                Journals.appendMixed(journal, frames, 1 + random.nextInt(60), random.nextInt(2000));
                journal.sync();
                acknowledged[0] = journal.durableSequence();
            }

            disk.beforeFsync(() -> { });
        }
    }

    private void cut(final Path root, final Random random, final Path image, final long acknowledged)
    {
        try
        {
            disk.cut(root, image, random, 0.3);
            journals.checkRecovers(image, acknowledged, "seed " + SEED + ", " + image.getFileName());
            delete(image);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    @Test
    @Tag("slow")
    void shouldRecoverAcknowledgedPrefixAfterAnyTruncationOfLastPages() throws Exception
    {
        final Path root = directory.resolve("journal");
        final Path live;
        final long acknowledged;
        try (ChronicleJournal journal = journals.open(root, disk))
        {
            Journals.append(journal, frames, 40, 100);
            journal.sync();
            acknowledged = journal.durableSequence();
            disk.cut(root, directory.resolve("image"));
            Journals.append(journal, frames, 45, 100);
            journal.sync();
            live = journal.cycles().get(0).path();
            Files.copy(live, directory.resolve("whole"));
        }

        // More than two pages of entries that were not synced.
        final Path file = directory.resolve("image").resolve("queue").resolve(live.getFileName());
        final byte[] whole = Files.readAllBytes(directory.resolve("whole"));
        final int begin = endOf(file);
        final int end = endOf(directory.resolve("whole"));
        assertTrue(end - begin > 8192, () -> begin + " to " + end);

        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE))
        {
            long previous = acknowledged;
            for (int cut = begin + (end - begin) % CUT_STEP; cut <= end; cut += CUT_STEP)
            {
                channel.write(ByteBuffer.wrap(whole, begin, cut - begin), begin);
                final int at = cut;
                final long found = scan(directory.resolve("image")).lastSequence();
                assertTrue(found >= acknowledged && found <= acknowledged + 45, () -> found + " when cut at " + at);
                assertTrue(found >= previous, "more bytes, fewer entries");
                previous = found;

                if (0 == cut % 50)
                {
                    final Path copy = directory.resolve("copy-" + cut);
                    copy(directory.resolve("image"), copy);
                    journals.checkRecovers(copy, found, "cut at " + cut);
                    delete(copy);
                }
            }

            assertEquals(acknowledged + 45, previous);
        }
    }

    @Test
    @Tag("slow")
    void shouldRecoverAfterPowerFailureDuringRecovery() throws Exception
    {
        final Random random = new Random(SEED);
        final Path root = directory.resolve("journal");
        final long acknowledged;
        try (ChronicleJournal journal = journals.open(root, disk))
        {
            Journals.appendMixed(journal, frames, 3000, 500);
            journal.sync();
            acknowledged = journal.durableSequence();
            Journals.appendMixed(journal, frames, 50, 500);
            disk.cut(root, directory.resolve("image"), random, 0.3);
        }

        cutEachStepOfTheRecovery(acknowledged, random);
    }

    @Test
    @Tag("slow")
    void shouldRecoverWhenPowerFailureRestoresDataAfterGap() throws Exception
    {
        final Path torn = journalWithFilesThatWereNotSynced(0);
        try (FileChannel channel = FileChannel.open(torn, StandardOpenOption.WRITE))
        {
            channel.write(ByteBuffer.allocate(4096), endOf(torn) - 8192);
        }

        cutWhileTheFilesBehindTheHoleGo();
    }

    @Test
    @Tag("slow")
    void shouldRecoverWhenOnlySomeFilesAfterGapReappear() throws Exception
    {
        final Path unnamed = journalWithFilesThatWereNotSynced(1);
        try (FileChannel channel = FileChannel.open(unnamed, StandardOpenOption.WRITE))
        {
            channel.write(ByteBuffer.allocate(WriteMode.DIRECT == mode() ? 256 << 10 : 4096), 0);
        }

        cutWhileTheFilesBehindTheHoleGo();
    }

    /** Imitates a crash in which only the first 40 entries were fsynced, and returns one of the later files. */
    private Path journalWithFilesThatWereNotSynced(final int file) throws IOException
    {
        final Path root = directory.resolve("journal");
        final Path image = directory.resolve("image");
        try (ChronicleJournal journal = journals.open(root, disk))
        {
            Journals.append(journal, frames, 40, 100);
            journal.sync();
            Journals.append(journal, frames, 2500, 500);
            assertTrue(journal.cycles().size() > 3, "the hole must have files behind it");
            copy(root, image);

            return image.resolve("queue").resolve(journal.cycles().get(file).path().getFileName());
        }
    }

    /** Those files are deleted first. A cut randomly keeps the old or the new directory entries. */
    private void cutWhileTheFilesBehindTheHoleGo() throws IOException
    {
        final Random random = new Random(SEED);
        for (int i = 0; i < 24; i++)
        {
            assertTrue(isRecoveryCut(40, 1 + i % 4, random));
        }
    }

    /** A node that starts and stops leaves a file without entries, which the next start deletes. */
    @Test
    void shouldRecoverAfterPowerFailureWhenRetentionDeletedFilesFollowingEmptyCycle() throws Exception
    {
        final Path root = directory.resolve("journal");
        final Path image = directory.resolve("image");
        journals.open(root, disk).close();
        final long last;
        try (ChronicleJournal journal = openRetired(root, disk))
        {
            last = fillAndRetire(journal);
            disk.cut(root, image);
        }

        try (ChronicleJournal journal = openRetired(image, new StableDisk()))
        {
            assertEquals(last, journal.durableSequence());
        }
    }

    /** Releases up to 0.2 did not fsync the deletion of such a file. */
    @Test
    void shouldOpenJournalInWhichFileWithoutEntriesReappeared() throws Exception
    {
        final Path root = directory.resolve("journal");
        final Map<Path, byte[]> settled = new TreeMap<>();
        journals.open(root, disk).close();
        disk.beforeFsync(() -> readCycleFiles(root.resolve("cycles"), settled));
        final long last;
        try (ChronicleJournal journal = openRetired(root, disk))
        {
            disk.beforeFsync(() -> { });
            last = fillAndRetire(journal);
        }

        assertEquals(1, settled.size());
        for (final Map.Entry<Path, byte[]> file : settled.entrySet())
        {
            Files.write(file.getKey(), file.getValue(), StandardOpenOption.CREATE_NEW);
        }

        try (ChronicleJournal journal = openRetired(root, new StableDisk()))
        {
            assertEquals(last, journal.durableSequence());
            assertTrue(journal.firstSequence() > 1);
        }
    }

    private static void readCycleFiles(final Path folder, final Map<Path, byte[]> files)
    {
        try
        {
            for (final Path path : JournalPaths.cycleFilesIn(folder))
            {
                files.put(path, Files.readAllBytes(path));
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private ChronicleJournal openRetired(final Path root, final StableDisk on)
    {
        return ChronicleJournal.open(
            journals.small(root).withRetention(1 << 20, 0), SystemEpochClock.INSTANCE, JournalListener.NONE, on);
    }

    private long fillAndRetire(final ChronicleJournal journal)
    {
        Journals.append(journal, frames, 5000, 800);
        journal.sync();
        while (0 < journal.housekeeping().doWork())
        {
            Thread.onSpinWait();
        }

        assertTrue(journal.firstSequence() > 1, "something was retired");

        return journal.durableSequence();
    }

    private void cutEachStepOfTheRecovery(final long acknowledged, final Random random) throws IOException
    {
        int step = 1;
        while (isRecoveryCut(acknowledged, step, random))
        {
            step++;
        }

        final int last = step;
        assertTrue(step > 8, () -> "the recovery fsynced only " + last + " times");
    }

    /** Cuts the power at the n-th fsync of a recovery, unless it finishes earlier, and opens the resulting image. */
    private boolean isRecoveryCut(final long acknowledged, final int force, final Random random) throws IOException
    {
        final Path image = directory.resolve("begun");
        final Path left = directory.resolve("cut");
        copy(directory.resolve("image"), image);
        boolean isCut = false;
        try (ChronicleJournal journal = journals.open(image, new CuttingDisk(image, left, force, random)))
        {
            assertTrue(journal.durableSequence() >= acknowledged);
        }
        catch (final CuttingDisk.CutError ex)
        {
            isCut = true;
            journals.checkRecovers(left, acknowledged, "seed " + SEED + ", recovery cut at fsync " + force);
            delete(left);
        }

        delete(image);

        return isCut;
    }

    private static int endOf(final Path path) throws IOException
    {
        try (CycleFile file = CycleFile.open(path))
        {
            final CycleCursor cursor = file.cursor();
            while (CycleCursor.Step.ENTRY == cursor.next())
            {
                Thread.onSpinWait();
            }

            return cursor.nextOffset();
        }
    }

    private static JournalScan scan(final Path image) throws IOException
    {
        return JournalScan.of(new JournalPaths(image), Long.MAX_VALUE);
    }

    static void copy(final Path from, final Path to) throws IOException
    {
        try (Stream<Path> paths = Files.walk(from))
        {
            for (final Path path : paths.toList())
            {
                Files.copy(path, to.resolve(from.relativize(path).toString()));
            }
        }
    }

    static void delete(final Path directory) throws IOException
    {
        final List<Path> all;
        try (Stream<Path> paths = Files.walk(directory))
        {
            all = paths.sorted((a, b) -> b.compareTo(a)).toList();
        }

        for (final Path path : all)
        {
            Files.delete(path);
        }
    }
}
