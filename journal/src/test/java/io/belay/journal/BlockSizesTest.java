package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

import io.belay.journal.disk.Disk;
import io.belay.journal.disk.KernelDisk;
import io.belay.journal.disk.WriteThroughFile;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** File systems whose direct I/O needs blocks larger than 4 KiB, or that have no direct I/O. */
class BlockSizesTest
{
    private static final int KIB = 1 << 10;

    @TempDir
    private Path directory;
    private final Frames frames = new Frames();

    /** Accepts only whole blocks. */
    private static final class BlockDisk extends DelegatingDisk
    {
        private final int block;
        private int writeCount;

        BlockDisk(final int block)
        {
            this.block = block;
        }

        @Override
        public int directBytes(final Path file)
        {
            return block;
        }

        @Override
        public void writeThrough(final WriteThroughFile file, final ByteBuffer bytes, final long offset) throws IOException
        {
            writeCount++;
            final int length = Math.max(block, WriteThroughFile.BLOCK_MIN);
            assertEquals(0, offset % length, "offset");
            assertEquals(0, bytes.remaining() % length, "length");
            assertEquals(0, bytes.alignmentOffset(bytes.position(), length), "memory");
            super.writeThrough(file, bytes, offset);
        }
    }

    /** The file length is not a multiple of the larger block sizes, so the last block is a special case. */
    private static JournalConfig config(final Path journal)
    {
        return new Journals(WriteMode.DIRECT).small(journal).withCycleBytes(516 * KIB);
    }

    private ChronicleJournal open(final Path journal, final Disk disk)
    {
        return ChronicleJournal.open(config(journal), SystemEpochClock.INSTANCE, JournalListener.NONE, disk);
    }

    /** Appends, seals and reads back, both live and with direct I/O. */
    private void use(final ChronicleJournal journal)
    {
        final int files = journal.cycles().size() + 2;
        while (journal.cycles().size() < files)
        {
            Journals.append(journal, frames, 37, 700);
            journal.sync();
        }

        while (0 < journal.housekeeping().doWork())
        {
            Thread.onSpinWait();
        }

        assertNull(journal.failure());
        assertNull(journal.refusal());
        assertNotNull(journal.cycles().get(files - 2).summary());
        assertEquals(journal.appendedSequence(), Journals.readAll(journal.newReader(1)));
        try (JournalReader reader = journal.readAhead(1))
        {
            while (reader.nextSequence() <= journal.durableSequence())
            {
                reader.poll((sequence, buffer, offset, length) ->
                    frames.matches(buffer, offset, length, sequence), 1_000);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4 * KIB, 16 * KIB, 64 * KIB, 0})
    void shouldWriteWithFileSystemBlockSize(final int block)
    {
        final BlockDisk disk = new BlockDisk(block);
        try (ChronicleJournal journal = open(directory, disk))
        {
            assertEquals(block, journal.directBytes());
            use(journal);
        }

        assertTrue(disk.writeCount > 20);
        try (ChronicleJournal journal = open(directory, new BlockDisk(0 == block ? 16 * KIB : 4 * KIB)))
        {
            use(journal); // The files were copied to another file system.
        }
    }

    @Test
    void shouldDetectSupportedBlockSize() throws IOException
    {
        final Path file = Files.write(directory.resolve("file"), new byte[2 * WriteThroughFile.BLOCK_MAX]);
        final int block = WriteThroughFile.directBytes(file);
        assumeTrue(block > 0, "the file system has no direct I/O");
        final long reported = Files.getFileStore(file).getBlockSize();
        assertEquals(Math.max(WriteThroughFile.BLOCK_MIN, reported), block);
    }

    @Test
    void shouldWorkWithoutDirectIo() throws Exception
    {
        final Path mount = Files.createDirectory(directory.resolve("mount"));
        assumeTrue(FullDiskTest.run("mount", "-t", "ramfs", "ramfs", mount.toString()),
            "a file system can only be mounted by root");
        try (ChronicleJournal journal = open(mount.resolve("journal"), new KernelDisk()))
        {
            assertEquals(0, journal.directBytes());
            use(journal);
        }
        finally
        {
            assertTrue(FullDiskTest.run("umount", "-l", mount.toString()));
        }
    }

    @Test
    void shouldWorkOnXfsWith16KibBlocks() throws Exception
    {
        final Path image = directory.resolve("xfs.img");
        final Path mount = Files.createDirectory(directory.resolve("mount"));
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw"))
        {
            file.setLength(320L << 20); // The minimum size for XFS.
        }

        assumeTrue(
            FullDiskTest.run("mkfs.xfs", "-q", "-b", "size=16384", image.toString()) &&
            FullDiskTest.run("mount", "-o", "loop", image.toString(), mount.toString()),
            "needs root, xfsprogs, and a kernel that takes blocks longer than a page");
        try
        {
            final Path journal = mount.resolve("journal");
            try (ChronicleJournal opened = open(journal, new KernelDisk()))
            {
                assertEquals(16 * KIB, opened.directBytes());
                use(opened);
            }

            new Journals(WriteMode.DIRECT).checkRecovers(journal, 1, "XFS");
        }
        finally
        {
            assertTrue(FullDiskTest.run("umount", "-l", mount.toString()));
        }
    }
}
