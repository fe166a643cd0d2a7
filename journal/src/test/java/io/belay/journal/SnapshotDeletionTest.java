package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.journal.disk.KernelDisk;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the blocks of an old snapshot are freed, on the real file system. */
class SnapshotDeletionTest
{
    private static final int MIB = 1 << 20;
    private static final String THREAD = "belay-snapshot-deletion";

    @TempDir
    private Path directory;
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    /** The length of the deleted file at each fsync. */
    private final BlockingQueue<Long> steps = new LinkedBlockingQueue<>();
    private long usableBytes = Long.MAX_VALUE;
    private FileSnapshotStore store;
    private Path old;
    private long oldLength;

    @BeforeEach
    void storeTheOldSnapshot() throws IOException
    {
        final KernelDisk kernel = new KernelDisk();
        assumeTrue(kernel.overwritesInPlace(directory), "the temporary directory is not on ext4 or XFS");
        store = FileSnapshotStore.open(new SnapshotConfig(directory.resolve("snapshots"), 1, MIB), new DelegatingDisk()
        {
            @Override
            public void fsyncFile(final Path file, final FileChannel channel) throws IOException
            {
                if (THREAD.equals(Thread.currentThread().getName()))
                {
                    synchronized (steps) // A test holds this lock to delay the deletion.
                    {
                        steps.add(channel.size());
                    }
                }
            }

            @Override
            public boolean overwritesInPlace(final Path path)
            {
                return true;
            }

            @Override
            public boolean isUnshared(final Path file) throws IOException
            {
                return kernel.isUnshared(file);
            }

            @Override
            public long usableBytes(final Path path)
            {
                return usableBytes;
            }
        }, errors::add);
        old = store.file(store(1, 5 * MIB));
        oldLength = Files.size(old);
    }

    @AfterEach
    void requireNoError()
    {
        assertEquals(List.of(), errors);
    }

    private StoredSnapshot store(final long txid, final int length)
    {
        final byte[] bytes = SnapshotRig.random(txid, length);
        try (SnapshotWriter writer = store.begin(SnapshotRig.head(txid), length))
        {
            writer.write(new UnsafeBuffer(bytes), 0, length);

            return writer.commit(SnapshotRig.digest(bytes));
        }
    }

    /** Replaces the old snapshot, and returns when its blocks are no longer being freed. */
    private void replace() throws IOException, InterruptedException
    {
        final Path newest = store.file(store(2, 100));
        try (Stream<Path> files = Files.list(newest.getParent()))
        {
            assertEquals(List.of(newest), files.toList());
        }

        for (final Thread thread : Thread.getAllStackTraces().keySet())
        {
            if (THREAD.equals(thread.getName()))
            {
                thread.join();
            }
        }
    }

    @Test
    void shouldNotTruncateASnapshotThatIsOpenElsewhere() throws IOException, InterruptedException
    {
        try (FileChannel reader = FileChannel.open(old))
        {
            replace();

            assertEquals(oldLength, reader.size());
        }
    }

    @Test
    void shouldNotTruncateASnapshotThatHasAHardLink() throws IOException, InterruptedException
    {
        final Path link = Files.createLink(directory.resolve("copy"), old);
        replace();

        assertEquals(oldLength, Files.size(link));
    }

    @Test
    void shouldFreeTheSpaceAtOnceOnANearlyFullDisk() throws IOException, InterruptedException
    {
        usableBytes = 8 * MIB;
        replace();

        assertTrue(steps.isEmpty(), steps::toString);
    }

    @Test
    void shouldFreeOneFileAfterTheOther() throws IOException, InterruptedException
    {
        final long otherLength;
        synchronized (steps)
        {
            otherLength = Files.size(store.file(store(2, 20 * MIB)));
            store(3, 100);
        }

        for (int i = 1; i <= 5; i++)
        {
            assertEquals(oldLength - (long)i * MIB, steps.poll(1, TimeUnit.MINUTES));
        }
        assertEquals(otherLength - MIB, steps.poll(1, TimeUnit.MINUTES));
    }

    @Test
    void shouldFreeOneMebibyteAtATime() throws IOException, InterruptedException
    {
        replace();

        for (int i = 1; i <= 5; i++)
        {
            final Long length = steps.poll(1, TimeUnit.MINUTES);
            assertNotNull(length, "step " + i);
            assertEquals(oldLength - (long)i * MIB, length);
        }
    }
}
