package io.belay.journal.probe;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;

import io.belay.journal.WriteMode;
import io.belay.journal.disk.Disk;
import io.belay.journal.disk.KernelDisk;
import io.belay.journal.disk.WriteThroughFile;
import org.agrona.BufferUtil;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Measures fsync latency with the journal's write pattern: one short entry at a time, into a file whose blocks are already
 * initialized. The file is unlinked before it is filled, so a killed probe leaves no disk space in use.
 */
public final class SyncProbe
{
    /** Disk space that the probe uses while it runs. */
    public static final int FILE_BYTES = 8 << 20;

    private static final int ENTRY_BYTES = 256;
    /** Minimum time between the starts of two fsyncs, which bounds the number of samples on a very fast disk. */
    private static final long INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(200);

    private final Disk disk;
    private final NanoClock clock;
    private final SplittableRandom random = new SplittableRandom();
    private final byte[] entry = new byte[ENTRY_BYTES];

    private interface Sync
    {
        void writeEntryAt(int offset) throws IOException;
    }

    /** Creates a probe that uses the real disk and clock. */
    public SyncProbe()
    {
        this(new KernelDisk(), SystemNanoClock.INSTANCE);
    }

    SyncProbe(final Disk disk, final NanoClock clock)
    {
        this.disk = disk;
        this.clock = clock;
    }

    /**
     * Runs the probe, and blocks for about {@code durationNs}.
     *
     * @param directory  an existing directory on the disk to measure.
     * @param mode       the journal write mode to imitate.
     * @param durationNs time after which no further fsync is started.
     * @return the latencies of at least one fsync.
     * @throws IOException if the file cannot be created, or a write or fsync fails.
     */
    public SyncTimes run(final Path directory, final WriteMode mode, final long durationNs) throws IOException
    {
        final Path path = Files.createTempFile(directory, ".belay-probe-", "");
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE))
        {
            disk.write(path, channel, ByteBuffer.allocate(1), FILE_BYTES - 1);

            return WriteMode.DIRECT == mode ? measureWriteThrough(path, durationNs) : measureMapped(path, channel, durationNs);
        }
        finally
        {
            Files.deleteIfExists(path);
        }
    }

    private SyncTimes measureWriteThrough(final Path path, final long durationNs) throws IOException
    {
        final int directBytes = disk.directBytes(path);
        final int blockBytes = Math.max(WriteThroughFile.BLOCK_MIN, directBytes);
        try (WriteThroughFile file = WriteThroughFile.open(path, directBytes > 0))
        {
            Files.delete(path);
            final ByteBuffer bytes = WriteThroughFile.alignedBuffer(FILE_BYTES, blockBytes);
            disk.writeThrough(file, bytes, 0);

            return time(durationNs, directBytes, (offset) ->
            {
                final int begin = offset & -blockBytes;
                disk.writeThrough(file, bytes.clear().put(offset, entry).limit(begin + blockBytes).position(begin), begin);
            });
        }
    }

    private SyncTimes measureMapped(final Path path, final FileChannel channel, final long durationNs) throws IOException
    {
        Files.delete(path);
        final ByteBuffer page = ByteBuffer.allocate(WriteThroughFile.BLOCK_MIN);
        for (int offset = 0; offset < FILE_BYTES; offset += page.capacity())
        {
            // Longer writes would create large page-cache folios, each of which is fsynced in full.
            disk.write(path, channel, page.clear(), offset);
        }

        disk.fsyncFile(path, channel);
        final MappedByteBuffer map = channel.map(FileChannel.MapMode.READ_WRITE, 0, FILE_BYTES);
        try
        {
            return time(durationNs, 0, (offset) ->
            {
                map.put(offset, entry);
                disk.fsyncRange(path, map, offset, ENTRY_BYTES);
            });
        }
        finally
        {
            BufferUtil.free(map);
        }
    }

    private SyncTimes time(final long durationNs, final int directBytes, final Sync sync) throws IOException
    {
        final LongStream.Builder times = LongStream.builder();
        final long startNs = clock.nanoTime();
        int offset = 0;
        do
        {
            random.nextBytes(entry); // Some disks optimize away writes of zeros.
            final long beginNs = clock.nanoTime();
            sync.writeEntryAt(offset);
            final long elapsedNs = clock.nanoTime() - beginNs;
            times.add(elapsedNs);
            offset = (offset + ENTRY_BYTES) % FILE_BYTES;
            LockSupport.parkNanos(INTERVAL_NS - elapsedNs);
        }
        while (clock.nanoTime() - startNs < durationNs);

        final long[] sorted = times.build().sorted().toArray();
        final int last = sorted.length - 1;

        return new SyncTimes(sorted.length, sorted[last / 2], sorted[last - sorted.length / 100], sorted[last], directBytes);
    }
}
