package io.belay.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Random;

import io.belay.journal.disk.Disk;
import io.belay.journal.disk.WriteThroughFile;

/** A disk that loses power at the n-th fsync. Files that exist when it is created count as fsynced. */
final class CuttingDisk implements Disk
{
    /** Stands for the death of the process. */
    static final class CutError extends Error
    {
        private static final long serialVersionUID = 1L;
    }

    private final StableDisk disk = new StableDisk();
    private final Path root;
    private final Path image;
    private final Random random;
    private int remaining;

    CuttingDisk(final Path root, final Path image, final int fsyncCount, final Random random) throws IOException
    {
        this.root = root;
        this.image = image;
        this.random = random;
        this.remaining = fsyncCount;
        disk.assumeFsynced(root);
    }

    private void countDown() throws IOException
    {
        if (0 == --remaining)
        {
            disk.cut(root, image, random, 0.3);
        }

        if (remaining <= 0)
        {
            throw new CutError();
        }
    }

    @Override
    public void fsyncRange(final Path file, final MappedByteBuffer map, final int offset, final int length)
        throws IOException
    {
        countDown();
        disk.fsyncRange(file, map, offset, length);
    }

    @Override
    public void writeThrough(final WriteThroughFile file, final ByteBuffer bytes, final long offset) throws IOException
    {
        countDown();
        disk.writeThrough(file, bytes, offset);
    }

    @Override
    public void fsyncFile(final Path file, final FileChannel channel) throws IOException
    {
        countDown();
        disk.fsyncFile(file, channel);
    }

    @Override
    public void fsyncDirectory(final Path directory) throws IOException
    {
        countDown();
        disk.fsyncDirectory(directory);
    }

    @Override
    public void write(final Path file, final FileChannel channel, final ByteBuffer bytes, final long offset)
        throws IOException
    {
        disk.write(file, channel, bytes, offset);
    }

    @Override
    public boolean allocate(final Path file, final long length)
    {
        return disk.allocate(file, length);
    }

    @Override
    public int directBytes(final Path file)
    {
        return disk.directBytes(file);
    }

    @Override
    public long usableBytes(final Path directory) throws IOException
    {
        return disk.usableBytes(directory);
    }
}
