package io.belay.journal.disk;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

import io.belay.support.file.DurableFiles;
import io.belay.support.thread.Interrupts;

/**
 * The production implementation of {@link Disk}, which calls the operating system.
 */
public final class KernelDisk implements Disk
{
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

    /** Runs fallocate(1), once per cycle file. Java 17 has no such call, and a native binding needs an executable directory. */
    @Override
    public boolean allocate(final Path file, final long length)
    {
        try
        {
            final Process process = new ProcessBuilder("fallocate", "-l", Long.toString(length), file.toAbsolutePath().toString())
                .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();

            return 0 == exitStatus(process);
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    /** Defers interrupts: the process must have exited before the file is used, as some C libraries emulate it with writes. */
    private static int exitStatus(final Process process)
    {
        Interrupts.runUninterruptibly(process::waitFor);

        return process.exitValue();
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
