package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

import io.belay.journal.cycle.CycleMap;
import io.belay.journal.cycle.WriteCache;
import io.belay.journal.disk.KernelDisk;
import io.belay.wire.Entry;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Under load a journal with direct I/O neither writes zeros ahead of its entries nor reads the entries back. */
class WriteOnceTest
{
    private static final int CYCLE_BYTES = 4 << 20;

    @TempDir
    private Path directory;
    private final Frames frames = new Frames();
    private final CountingDisk disk = new CountingDisk();

    private static final class CountingDisk extends DelegatingDisk
    {
        private boolean canAllocate = true;
        private int allocations;
        private long zeroBytes;
        private long zeroBytesBeforeAllocation = Long.MAX_VALUE;

        @Override
        public boolean allocate(final Path file, final long length)
        {
            allocations++;
            zeroBytesBeforeAllocation = Math.min(zeroBytesBeforeAllocation, zeroBytes);

            return canAllocate && new KernelDisk().allocate(file, length);
        }

        @Override
        public void write(final Path file, final FileChannel channel, final ByteBuffer bytes, final long offset)
            throws IOException
        {
            zeroBytes += file.endsWith("next.filling") ? bytes.remaining() : 0;
            super.write(file, channel, bytes, offset);
        }
    }

    @Test
    void shouldWriteZerosIfAllocationFails()
    {
        disk.canAllocate = false;
        try (ChronicleJournal journal = open(CYCLE_BYTES))
        {
            append(journal, 7, 500_000);
            Journals.runHousekeeping(journal);

            assertTrue(journal.isNextCycleReady());
            assertTrue(disk.zeroBytes >= CYCLE_BYTES);
            assertEquals(1, disk.allocations, "one attempt per file");
        }
    }

    @Test
    void shouldReportAFailedAllocationAndSurviveAnInterrupt() throws Exception
    {
        final Path file = Files.write(directory.resolve("-a b"), new byte[]{1});
        assumeTrue(FullDiskTest.run("fallocate", "-l", "1", file.toString()), "fallocate is not available");
        assertFalse(new KernelDisk().allocate(directory.resolve("missing").resolve("file"), 8192));

        Thread.currentThread().interrupt();
        final boolean isAllocated = new KernelDisk().allocate(file, 8192);

        assertTrue(Thread.interrupted());
        assertTrue(isAllocated);
        assertArrayEquals(Arrays.copyOf(new byte[]{1}, 8192), Files.readAllBytes(file));
    }

    @Test
    void shouldInitializeEveryFileAtALowWriteRate()
    {
        try (ChronicleJournal journal = open(CYCLE_BYTES))
        {
            while (journal.cycles().size() < 2)
            {
                Journals.append(journal, frames, 1, 40_000);
                Journals.runHousekeeping(journal);
                journal.sync();
            }

            assertEquals(0, disk.zeroBytesBeforeAllocation / 4096, "zeros before the allocation fragment the file");
            assertTrue(disk.zeroBytes >= 2 * CYCLE_BYTES);
        }
    }

    @Test
    void shouldNeitherWriteZerosNorReadBackUnderLoad() throws IOException
    {
        try (ChronicleJournal journal = open(CYCLE_BYTES))
        {
            long readBefore = 0;
            while (journal.cycles().size() < 4)
            {
                readBefore = null == journal.cycles().get(0).summary() ? bytesRead() : readBefore; // Excludes class loading.
                append(journal, 1, 700_001);
                Journals.runHousekeeping(journal);
            }

            final long read = bytesRead() - readBefore;
            assertTrue(read < CYCLE_BYTES / 8, read + " bytes read");
            assertTrue(disk.zeroBytes < 4096, disk.zeroBytes + " bytes of zeros");
            assertSealed(journal);
        }
    }

    @Test
    void shouldReadTheFileWhereTheWriterHasOvertakenTheSealer()
    {
        try (ChronicleJournal journal = open(WriteCache.CAPACITY_MAX + CYCLE_BYTES))
        {
            for (final int megabytes : new int[]{1, 10, 2})
            {
                append(journal, megabytes, 1_000_000);
                Journals.runHousekeeping(journal);
            }

            assertSealed(journal);
        }
    }

    @Test
    void shouldVerifyWhatTheSealerReadsFromTheDevice() throws IOException
    {
        try (ChronicleJournal journal = open(WriteCache.CAPACITY_MAX + CYCLE_BYTES);
            RandomAccessFile file = new RandomAccessFile(journal.cycles().get(0).path().toFile(), "rw"))
        {
            append(journal, 10, 1_000_000);
            file.seek(500_000);
            file.writeBytes("corrupt");
            file.getFD().sync();
            Journals.runHousekeeping(journal);

            assertThrows(JournalException.class, () -> append(journal, 1, 100));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-8, -4, 0})
    void shouldDigestAnEndMarkAtABlockBoundary(final int distance) throws IOException
    {
        try (ChronicleJournal journal = open(CYCLE_BYTES); CycleFile file = CycleFile.open(journal.cycles().get(0).path()))
        {
            final int overhead = RiggedDisk.bytesInCycle(Entry.FRAME_BYTES_OFFSET);
            append(journal, 3, (1 << 20) - overhead);
            append(journal, 1, (1 << 19) - overhead - file.cursor().offset() + distance);
            Journals.runHousekeeping(journal);
            append(journal, 1, 1 << 20);
            Journals.runHousekeeping(journal);

            assertEquals((7 << 19) + distance + CycleMap.TRAILER, journal.cycles().get(0).summary().bytesLength());
            assertSealed(journal);
        }
    }

    private ChronicleJournal open(final int cycleBytes)
    {
        final JournalConfig config = JournalConfig.of(directory).withCycleBytes(cycleBytes).withWriteMode(WriteMode.DIRECT);
        final ChronicleJournal journal = ChronicleJournal.open(config, SystemEpochClock.INSTANCE, JournalListener.NONE, disk);
        if (0 == journal.directBytes())
        {
            journal.close();
            Assumptions.abort("the file system has no direct I/O");
        }

        disk.zeroBytes = 0;

        return journal;
    }

    private void append(final ChronicleJournal journal, final int count, final int payloadLength)
    {
        Journals.append(journal, frames, count, payloadLength);
        journal.sync();
    }

    private void assertSealed(final ChronicleJournal journal)
    {
        assertNotNull(journal.cycles().get(journal.cycles().size() - 2).summary());
        assertEquals(0, FuzzImage.verify(directory));
    }

    private static long bytesRead() throws IOException
    {
        return Long.parseLong(Files.readAllLines(Path.of("/proc/thread-self/io")).get(0).substring("rchar: ".length()));
    }
}
