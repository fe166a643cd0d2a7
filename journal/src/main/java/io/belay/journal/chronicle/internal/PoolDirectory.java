package io.belay.journal.chronicle.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import io.belay.journal.disk.Disk;
import io.belay.journal.disk.HousekeepingThrottle;
import io.belay.journal.disk.WriteThroughFile;
import io.belay.journal.disk.internal.DirectIo;
import org.agrona.BitUtil;

/** The file operations that {@link RetiredFile} and {@link ZeroedFiles} share. Not thread-safe. */
final class PoolDirectory
{
    /** Ranges of zeros are aligned to this, which suits every block size for direct I/O. */
    static final int BLOCK = WriteThroughFile.BLOCK_MAX;

    final Path path;
    final Disk disk;
    /** The length of the part of a file that may be written. */
    final int dataBytes;
    /** The length of a file, including its sparse end. */
    final long fileBytes;
    private ByteBuffer zeros;

    PoolDirectory(final Path path, final Disk disk, final int cycleBytes, final long fileBytes)
    {
        this.path = path;
        this.disk = disk;
        this.fileBytes = fileBytes;
        dataBytes = BitUtil.align(cycleBytes, BLOCK);
    }

    /** Writes zeros with direct I/O, without an fsync. */
    void writeZeros(final Path file, final int from, final int to) throws IOException
    {
        if (null == zeros)
        {
            zeros = WriteThroughFile.alignedBuffer(HousekeepingThrottle.LARGE_BYTES, BLOCK);
        }

        try (FileChannel channel = openDirect(file))
        {
            for (int offset = from; offset < to; offset += zeros.capacity())
            {
                disk.write(file, channel, zeros.clear().limit(Math.min(zeros.capacity(), to - offset)), offset);
            }
        }
    }

    private static FileChannel openDirect(final Path file) throws IOException
    {
        try
        {
            return FileChannel.open(file, StandardOpenOption.WRITE, DirectIo.OPTION);
        }
        catch (final IOException | UnsupportedOperationException ex)
        {
            return FileChannel.open(file, StandardOpenOption.WRITE); // Fails too, unless only direct I/O is the problem.
        }
    }

    /** Writes the last bytes of a file, which also gives a new file its length, and fsyncs the whole file. */
    void complete(final Path file, final ByteBuffer lastBytes) throws IOException
    {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE))
        {
            disk.write(file, channel, lastBytes, fileBytes - lastBytes.remaining());
            disk.fsyncFile(file, channel);
        }
    }

    /** Returns the free space in bytes, or 0 if it is unknown. */
    long usableBytes()
    {
        try
        {
            return disk.usableBytes(path);
        }
        catch (final IOException ex)
        {
            return 0;
        }
    }

    /** Deletes a file if it exists, and returns false if that fails. */
    static boolean delete(final Path file)
    {
        try
        {
            Files.deleteIfExists(file);

            return true;
        }
        catch (final IOException ex)
        {
            return false; // The journal's other tasks report a directory that cannot be changed.
        }
    }
}
