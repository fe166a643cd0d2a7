package io.belay.journal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * What a journal asks of the kernel for durability, in one place, so that a test can see and refuse it.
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
     * Returns when a range of a mapped file is on the disk.
     *
     * @throws IOException when the disk refused; then nothing may be promised of this file any more.
     */
    void forceRange(Path file, MappedByteBuffer map, int offset, int length) throws IOException;

    /**
     * Writes whole blocks of a file, and returns when they are on the disk.
     *
     * @throws IOException when the disk refused; then nothing may be promised of this file any more.
     */
    void writeThrough(ThroughFile file, ByteBuffer bytes, long offset) throws IOException;

    /** Returns when a file's bytes and length are on the disk. */
    void forceFile(Path file, FileChannel channel) throws IOException;

    /** Returns when the names in a directory are on the disk. */
    void forceDirectory(Path directory) throws IOException;

    /** Writes the next bytes of a file, so that it has blocks of its own. */
    void write(Path file, FileChannel channel, ByteBuffer bytes, long offset) throws IOException;

    /**
     * Reserves blocks for the start of a file without writing them. They read as zeros, also after a power cut.
     *
     * @return false if that failed for any reason. The caller then writes zeros, which reports a full or broken disk.
     */
    default boolean allocate(final Path file, final long length)
    {
        return false;
    }

    /** In which blocks a file is read and written past the page cache, 0 when it cannot be; see {@link ThroughFile}. */
    int directBytes(Path file);

    /** How many bytes may still be allocated in a directory's file system. */
    long usableBytes(Path directory) throws IOException;

    /** Creates or replaces a file atomically, and returns when it is on the disk under its name. */
    default void replace(final Path file, final Content content) throws IOException
    {
        final Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        try (FileChannel channel = FileChannel.open(
            temporary, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING))
        {
            content.writeTo(temporary, channel);
            forceFile(temporary, channel);
        }

        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        forceDirectory(file.toAbsolutePath().getParent());
    }

    /** Creates a directory unless it exists, and returns when its name is on the disk. */
    default void createDirectory(final Path directory) throws IOException
    {
        if (!Files.isDirectory(directory))
        {
            Files.createDirectories(directory);
            forceDirectory(directory.toAbsolutePath().getParent());
        }
    }
}
