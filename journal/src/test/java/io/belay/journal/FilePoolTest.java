package io.belay.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

import io.belay.journal.disk.KernelDisk;
import io.belay.journal.internal.JournalPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

/** The pool of zero-filled files. */
class FilePoolTest
{
    private static final String POOL_FILES = "pool\\.([0-9]+|filling)";
    private static final long FILL_DELAY_S = 300;

    private final PoolRig rig = new PoolRig();
    @TempDir
    private Path directory;

    @AfterEach
    void close()
    {
        rig.close();
    }

    @Test
    void shouldWriteNothingInAShortRunWithoutLoad() throws IOException
    {
        rig.open(PoolRig.config(directory));
        rig.idle(FILL_DELAY_S - 1);
        assertPoolSize(0);
    }

    @Test
    void shouldWriteNothingWhileTheJournalOrAnotherProcessWrites() throws IOException
    {
        rig.open(PoolRig.config(directory));
        rig.idle(FILL_DELAY_S, () ->
        {
            Journals.append(rig.journal, rig.frames, 1, 10);
            rig.journal.sync();
        });
        rig.idle(1, () -> rig.deviceBytes += 64 << 10);
        assertPoolSize(0);

        rig.idle(1);
        assertPoolSize(PoolRig.FILES_MAX);
    }

    @Test
    void shouldKeepNoPoolOnASmallDiskOrAnUnsuitableFileSystem() throws IOException
    {
        rig.usableBytes = 4L << 30;
        rig.open(PoolRig.config(directory));
        rig.idle(FILL_DELAY_S);
        assertPoolSize(0);

        rig.usableBytes = Long.MAX_VALUE;
        rig.isInPlace = false;
        rig.open(PoolRig.config(directory));
        rig.idle(FILL_DELAY_S);
        assertPoolSize(0);
        assertFalse(new KernelDisk().overwritesInPlace(Path.of("/dev/shm")));
    }

    @Test
    void shouldGiveItsSpaceBackWhileRunningAndAtAStart() throws IOException
    {
        openWithFullPool();
        rig.usableBytes = 4L << 30;
        rig.idle(1);
        assertPoolSize(0);
        assertNull(rig.journal.refusal());

        rig.usableBytes = Long.MAX_VALUE;
        openWithFullPool();
        rig.usableBytes = 4L << 30;
        rig.open(PoolRig.config(directory));
        assertPoolSize(0);
    }

    @Test
    void shouldGiveItsSpaceBackWhenAWriteFailsDespiteFreeSpace() throws IOException
    {
        openWithFullPool();
        rig.failingName = ".summary.tmp";
        rig.roll(1);
        rig.idle(1);
        assertPoolSize(0);
    }

    @Test
    void shouldDiscardAFileWhoseFsyncFailed() throws IOException
    {
        rig.failingName = "pool.filling";
        rig.open(PoolRig.config(directory));
        rig.idle(FILL_DELAY_S);
        assertPoolSize(0);
        assertNull(rig.journal.refusal());
    }

    @Test
    void shouldCountTowardTheSizeLimit() throws IOException
    {
        rig.open(PoolRig.config(directory).withRetention(3L * PoolRig.CYCLE_BYTES, 0));
        for (int size = 2; size >= 0; size--)
        {
            rig.idle(FILL_DELAY_S);
            assertPoolSize(size);
            rig.roll(1);
        }
    }

    @Test
    void shouldDeleteThePoolWhenTheSettingsNoLongerSuitIt() throws IOException
    {
        openWithFullPool();
        rig.open(PoolRig.config(directory).withCycleBytes(2 * PoolRig.CYCLE_BYTES));
        assertPoolSize(0);

        openWithFullPool();
        JournalPool.enable(rig.journal, 0);
        assertPoolSize(0);

        openWithFullPool();
        rig.open(PoolRig.config(directory).withWriteMode(WriteMode.QUEUE));
        JournalPool.enable(rig.journal, PoolRig.FILES_MAX);
        assertPoolSize(0);
    }

    @Test
    void shouldNotUseFilesThatWereRestoredLinkedOrDeleted() throws IOException
    {
        openWithFullPool();
        final List<Path> files = rig.files(POOL_FILES);
        final Path copy = Files.copy(files.get(0), directory.resolve("copy"), StandardCopyOption.COPY_ATTRIBUTES);
        Files.move(copy, files.get(0), StandardCopyOption.REPLACE_EXISTING);
        Files.createLink(directory.resolve("link"), files.get(1));
        Files.delete(files.get(2));

        rig.rollOnly();
        rig.rollOnly();
        assertEquals(0, rig.pool.fromPoolCount());
        assertPoolSize(0);
    }

    @Test
    void shouldSurviveRestartsServeABurstAndFillAgain() throws IOException
    {
        openWithFullPool();
        rig.open(PoolRig.config(directory));
        rig.open(PoolRig.config(directory));
        rig.idle(1);
        assertPoolSize(PoolRig.FILES_MAX); // A slow writer does not need the pool.

        for (int i = 0; i < PoolRig.FILES_MAX + 2; i++)
        {
            rig.rollOnly();
        }

        assertEquals(PoolRig.FILES_MAX, rig.pool.fromPoolCount());
        assertEquals(rig.journal.directBytes() > 0 ? 1 : 0, rig.pool.allocatedCount());
        assertEquals(rig.journal.durableSequence(), Journals.readAll(rig.journal.newReader(1)));
        assertEquals(new Verification(0, 0), Verification.of(directory));

        Journals.runHousekeeping(rig.journal);
        rig.idle(1);
        assertPoolSize(PoolRig.FILES_MAX);
    }

    private void openWithFullPool() throws IOException
    {
        rig.open(PoolRig.config(directory));
        rig.idle(FILL_DELAY_S);
        assertPoolSize(PoolRig.FILES_MAX);
    }

    private void assertPoolSize(final int expected) throws IOException
    {
        assertEquals(expected, rig.files(POOL_FILES).size());
        assertEquals(expected, rig.pool.size());
    }
}
