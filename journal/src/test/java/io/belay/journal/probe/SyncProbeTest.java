package io.belay.journal.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.journal.WriteMode;
import io.belay.journal.disk.Disk;
import io.belay.journal.disk.WriteThroughFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SyncProbeTest
{
    private static final long MS = 1_000_000;

    private final List<String> syncs = new ArrayList<>();
    private final SyncProbe probe = new SyncProbe(new SlowingDisk(), () -> this.nowNs);
    private long nowNs;
    private int refusedSync = -1;
    @TempDir
    private Path directory;

    /** Its first sync takes a millisecond, and each further one a millisecond more. */
    private final class SlowingDisk implements Disk
    {
        private void sync(final long offset, final int length) throws IOException
        {
            assertEquals(List.of(), left(), "a probe that is killed now would leave that");
            if (syncs.size() == refusedSync)
            {
                throw new IOException("Input/output error");
            }

            syncs.add(offset + "+" + length);
            nowNs += syncs.size() * MS;
        }

        @Override
        public void fsyncRange(final Path file, final MappedByteBuffer map, final int offset, final int length) throws IOException
        {
            sync(offset, length);
        }

        @Override
        public void writeThrough(final WriteThroughFile file, final ByteBuffer bytes, final long offset) throws IOException
        {
            if (bytes.remaining() < SyncProbe.FILE_BYTES)
            {
                sync(offset, bytes.remaining());
            }
        }

        @Override
        public void fsyncFile(final Path file, final FileChannel channel)
        {
        }

        @Override
        public void fsyncDirectory(final Path folder)
        {
        }

        @Override
        public void write(final Path file, final FileChannel channel, final ByteBuffer bytes, final long offset)
        {
        }

        @Override
        public int directBytes(final Path file)
        {
            return 0;
        }

        @Override
        public long usableBytes(final Path folder)
        {
            return Long.MAX_VALUE;
        }
    }

    private List<String> left()
    {
        return List.of(directory.toFile().list());
    }

    @ParameterizedTest
    @EnumSource(WriteMode.class)
    void shouldLeaveNoFilesAfterDiskError(final WriteMode mode)
    {
        refusedSync = 3;

        assertThrows(IOException.class, () -> probe.run(directory, mode, 1000 * MS));
        assertEquals(List.of(), left());
    }

    @Test
    void shouldRewriteLastBlockUntilFullAndSortLatencies() throws IOException
    {
        final SyncTimes times = probe.run(directory, WriteMode.DIRECT, 200 * 201 / 2 * MS);

        assertEquals(new SyncTimes(200, 100 * MS, 198 * MS, 200 * MS, 0), times);
        assertEquals(List.of("0+4096", "0+4096", "4096+4096"), syncs.subList(14, 17));
    }

    @Test
    void shouldFsyncEachEntryOfMappedFile() throws IOException
    {
        probe.run(directory, WriteMode.QUEUE, 6 * MS);

        assertEquals(List.of("0+256", "256+256", "512+256"), syncs);
    }

    @ParameterizedTest
    @EnumSource(WriteMode.class)
    void shouldTimeARealDisk(final WriteMode mode) throws IOException
    {
        final SyncTimes times = new SyncProbe().run(directory, mode, 50 * MS);

        assertTrue(times.medianNs() > 0, times::toString);
        assertEquals(List.of(), left());
    }
}
