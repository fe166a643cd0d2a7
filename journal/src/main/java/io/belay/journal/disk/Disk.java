package io.belay.journal.disk;

import io.belay.journal.disk.internal.DirectIo;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;


/**
 * The system calls on which a journal's durability depends. Tests implement this interface to observe the calls and inject
 * failures.
 */
public interface Disk
{
    /** Writes the content of a new file with {@link Disk#write}. */
    @FunctionalInterface
    interface Content
    {
        void writeTo(Path file, FileChannel channel) throws IOException;
    }

    /**
     * Fsyncs a range of a memory-mapped file (msync).
     *
     * @throws IOException if the fsync failed; no further data in this file may be acknowledged afterwards.
     */
    void fsyncRange(Path file, MappedByteBuffer map, int offset, int length) throws IOException;

    /**
     * Writes whole blocks synchronously, so that they are durable when the call returns.
     *
     * @throws IOException if the write failed; no further data in this file may be acknowledged afterwards.
     */
    void writeThrough(WriteThroughFile file, ByteBuffer bytes, long offset) throws IOException;

    /** Fsyncs a file's data and metadata. */
    void fsyncFile(Path file, FileChannel channel) throws IOException;

    /** Fsyncs a directory, which makes its entries durable. */
    void fsyncDirectory(Path directory) throws IOException;

    /** Writes all remaining bytes of a buffer at a file offset, without an fsync. */
    void write(Path file, FileChannel channel, ByteBuffer bytes, long offset) throws IOException;

    /** Opens a file for reads that bypass the page cache, if its file system has direct I/O with blocks of the given size. */
    default FileChannel openUncached(final Path file, final int directBytes) throws IOException
    {
        try
        {
            if (directBytes > 0 && Files.getFileStore(file).getBlockSize() <= directBytes)
            {
                return FileChannel.open(file, StandardOpenOption.READ, DirectIo.OPTION);
            }
        }
        catch (final IOException | UnsupportedOperationException ignore)
        {
            // Snapshots may be on a file system without direct I/O. If the file is the problem, the second attempt reports it.
        }

        return FileChannel.open(file, StandardOpenOption.READ);
    }

    /** Reads for a scrub or a repair, like {@link FileChannel#read(ByteBuffer, long)}. */
    default int read(final Path file, final FileChannel channel, final ByteBuffer bytes, final long offset) throws IOException
    {
        return channel.read(bytes, offset);
    }

    /**
     * Reserves blocks for the start of a file without writing them. They read as zeros, also after a power failure.
     *
     * @return false if that failed for any reason. The caller then writes zeros, which reports a full or broken disk.
     * @throws java.io.UncheckedIOException if the allocation hangs and cannot be cancelled. The file must then not be used.
     */
    default boolean allocate(final Path file, final long length)
    {
        return false;
    }

    /** Returns whether a directory's file system is known to overwrite blocks in place, and to support {@link #isUnshared}. */
    default boolean overwritesInPlace(final Path directory)
    {
        return false;
    }

    /** Returns whether a file has a single name, and no process has it open or mapped. Returns false if that is unknown. */
    default boolean isUnshared(final Path file) throws IOException
    {
        return false;
    }

    /** Returns a running total of the bytes that all processes have written to a directory's device, or 0 if there is none. */
    default long deviceWrittenBytes(final Path directory)
    {
        return 0;
    }

    /** Returns the direct I/O block size of a file in bytes, or 0 if direct I/O is unavailable. See {@link WriteThroughFile}. */
    int directBytes(Path file);

    /** Returns the free space of a directory's file system in bytes. */
    long usableBytes(Path directory) throws IOException;

    /** Creates or replaces a file atomically, and blocks until the file and its directory entry are fsynced. */
    default void replace(final Path file, final Content content) throws IOException
    {
        final Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        try (FileChannel channel = FileChannel.open(
            temporary, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING))
        {
            content.writeTo(temporary, channel);
            fsyncFile(temporary, channel);
        }

        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        fsyncDirectory(file.toAbsolutePath().getParent());
    }

    /** Creates a directory unless it exists, and fsyncs its parent. */
    default void createDirectory(final Path directory) throws IOException
    {
        if (!Files.isDirectory(directory))
        {
            Files.createDirectories(directory);
            fsyncDirectory(directory.toAbsolutePath().getParent());
        }
    }
}
