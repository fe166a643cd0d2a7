package io.belay.journal.disk;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.belay.support.file.DurableFiles;
import io.belay.support.internal.log.Loggers;
import io.belay.support.thread.Interrupts;

import static java.lang.System.Logger.Level.WARNING;

/**
 * The production implementation of {@link Disk}, which calls the operating system.
 */
public final class KernelDisk implements Disk
{
    private static final long ALLOCATE_TIMEOUT_MS = 5_000;

    private final Fallocate fallocate =
        new Fallocate(List.of("fallocate"), ALLOCATE_TIMEOUT_MS, Loggers.prefixed("WARNING ", Loggers.of(Fallocate.class)));
    private WriteLease lease;
    private boolean isLeaseUnsupported;

    @Override
    public void fsyncRange(final Path file, final MappedByteBuffer map, final int offset, final int length)
        throws IOException
    {
        try
        {
            map.force(offset, length);
        }
        catch (final UncheckedIOException ex)
        {
            throw ex.getCause();
        }
    }

    @Override
    public void writeThrough(final WriteThroughFile file, final ByteBuffer bytes, final long offset) throws IOException
    {
        file.write(bytes, offset);
    }

    @Override
    public void fsyncFile(final Path file, final FileChannel channel) throws IOException
    {
        channel.force(true);
    }

    @Override
    public void fsyncDirectory(final Path directory) throws IOException
    {
        Interrupts.deferDuring(() ->
        {
            DurableFiles.fsync(directory);

            return directory;
        });
    }

    @Override
    public void write(final Path file, final FileChannel channel, final ByteBuffer bytes, final long offset)
        throws IOException
    {
        long position = offset;
        while (bytes.hasRemaining())
        {
            position += channel.write(bytes, position);
        }
    }

    @Override
    public boolean allocate(final Path file, final long length)
    {
        return fallocate.allocate(file, length);
    }

    /** Copy-on-write and in-memory file systems gain nothing. On stacked and network ones, a lease may overlook a reader. */
    @Override
    public boolean overwritesInPlace(final Path directory)
    {
        try
        {
            return List.of("ext4", "xfs").contains(Files.getFileStore(directory).type());
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    @Override
    public synchronized boolean isUnshared(final Path file) throws IOException
    {
        if (null == lease && !isLeaseUnsupported)
        {
            try
            {
                // Not the file's own directory, in which recovery expects no subdirectory.
                lease = new WriteLease(file.toAbsolutePath().resolveSibling("..").normalize());
            }
            catch (final IOException | LinkageError ex)
            {
                isLeaseUnsupported = true;
                Loggers.of(KernelDisk.class).log(WARNING,
                    "WARNING retired journal files are deleted instead of reused, which lowers the " +
                    "peak throughput: " + ex);
            }
        }

        // In this order, a reader cannot escape both checks by opening another name and then deleting it.
        return null != lease && 1 == (Integer)Files.getAttribute(file, "unix:nlink") && lease.isAvailable(file);
    }

    @Override
    public long deviceWrittenBytes(final Path directory)
    {
        return BlockDevice.writtenBytes(directory);
    }

    @Override
    public int directBytes(final Path file)
    {
        return WriteThroughFile.directBytes(file);
    }

    @Override
    public long usableBytes(final Path directory) throws IOException
    {
        final File store = directory.toFile(); // Files.getFileStore fails in a plain chroot.

        return 0 == store.getTotalSpace() ? Long.MAX_VALUE : store.getUsableSpace(); // Some file systems report no size.
    }
}
