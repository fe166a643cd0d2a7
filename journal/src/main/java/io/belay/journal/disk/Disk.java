package io.belay.journal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * What a journal asks of the kernel for durability, in one place, so that a test can see and refuse it.
 */
public interface Disk
{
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
}
