package io.belay.bench.process;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Waits until a disk has finished the background work left by the previous run. Deleting files is quick, but a file system that
 * is mounted with {@code discard} trims the blocks some seconds later, and each gigabyte of that delays all fsyncs by about 100
 * ms.
 */
public final class IdleDiskWaiter
{
    static final int FAST_WRITES = 100;
    static final long FAST_WRITE_NS = 3_000_000;
    private static final long WAIT_NS_MAX = 5_000_000_000L;

    private final NanoClock clock;

    /** Uses the system clock. */
    public IdleDiskWaiter()
    {
        this(SystemNanoClock.INSTANCE);
    }

    IdleDiskWaiter(final NanoClock clock)
    {
        this.clock = clock;
    }

    /**
     * Waits until 100 consecutive small synchronous writes are fast, for at most five seconds.
     *
     * @param directory a directory on the disk.
     * @return whether the disk became idle in time.
     * @throws IOException if the directory is not writable.
     */
    public boolean await(final Path directory) throws IOException
    {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ))
        {
            channel.force(true); // Commit the deletions, so that the file system starts to discard.
        }

        final Path path = directory.resolve("quiet-disk");
        final ByteBuffer bytes = ByteBuffer.allocateDirect(4096);
        try (FileChannel channel = FileChannel.open(
            path, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.DSYNC,
            StandardOpenOption.DELETE_ON_CLOSE))
        {
            return await(() -> channel.write(bytes.clear(), 0));
        }
    }

    boolean await(final SyncedWrite write) throws IOException
    {
        final long startNs = clock.nanoTime();
        int fastWrites = 0;
        long nowNs = startNs;
        while (fastWrites < FAST_WRITES && nowNs - startNs < WAIT_NS_MAX)
        {
            write.run();
            final long thenNs = nowNs;
            nowNs = clock.nanoTime();
            fastWrites = nowNs - thenNs < FAST_WRITE_NS ? fastWrites + 1 : 0;
        }

        return FAST_WRITES == fastWrites;
    }

    /** A write that is durable when it returns. */
    @FunctionalInterface
    interface SyncedWrite
    {
        void run() throws IOException;
    }
}
