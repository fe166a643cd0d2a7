package io.belay.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

import io.belay.journal.disk.Disk;
import io.belay.journal.disk.KernelDisk;
import io.belay.journal.disk.WriteThroughFile;

/** Delegates to the real disk, so that a test can override single operations. */
class DelegatingDisk implements Disk
{
    private final Disk kernel = new KernelDisk();

    @Override
    public void fsyncRange(final Path file, final MappedByteBuffer map, final int offset, final int length)
        throws IOException
    {
        kernel.fsyncRange(file, map, offset, length);
    }

    @Override
    public void writeThrough(final WriteThroughFile file, final ByteBuffer bytes, final long offset) throws IOException
    {
        kernel.writeThrough(file, bytes, offset);
    }

    @Override
    public void fsyncFile(final Path file, final FileChannel channel) throws IOException
    {
        kernel.fsyncFile(file, channel);
    }

    @Override
    public void fsyncDirectory(final Path directory) throws IOException
    {
        kernel.fsyncDirectory(directory);
    }

    @Override
    public void write(final Path file, final FileChannel channel, final ByteBuffer bytes, final long offset)
        throws IOException
    {
        kernel.write(file, channel, bytes, offset);
    }

    @Override
    public boolean allocate(final Path file, final long length)
    {
        return kernel.allocate(file, length);
    }

    @Override
    public int directBytes(final Path file)
    {
        return kernel.directBytes(file);
    }

    @Override
    public long usableBytes(final Path directory) throws IOException
    {
        return kernel.usableBytes(directory);
    }
}
