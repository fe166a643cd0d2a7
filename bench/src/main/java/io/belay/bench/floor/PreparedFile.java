package io.belay.bench.floor;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.ChildProcess;

/**
 * A file whose blocks were all written and synced before anybody measures, so that a sync pays for the data and not
 * for the file's growth. Records follow each other and start again at the front. Closing deletes it.
 * <p>
 * It is filled in writes of 4 KiB: after larger ones the file system writes back far more at each sync than was
 * written since the last.
 * <p>
 * A file that keeps its data never overwrites a record. It grows by {@code fallocate} instead, and is not filled.
 */
final class PreparedFile implements AutoCloseable
{
    private static final int PAGE_BYTES = 4096;
    /** What a file system needs beside the data to stay out of trouble. */
    private static final long SPARE_BYTES = 64L << 20;

    private final Path path;
    private final FileChannel channel;
    private final long lengthBytes;
    private final boolean keepsData;
    private long allocatedBytes;
    private long position;

    private PreparedFile(final Path path, final FileChannel channel, final long lengthBytes, final boolean keepsData)
    {
        this.keepsData = keepsData;
        this.path = path;
        this.channel = channel;
        this.lengthBytes = lengthBytes;
    }

    /**
     * Makes the file and its blocks durable.
     *
     * @param path        of a file that does not exist, in a directory that does.
     * @param lengthBytes of it, a multiple of 4 KiB.
     * @return the file, at its front.
     * @throws LoadException if it cannot be made, with the reason; nothing is left behind.
     */
    static PreparedFile create(final Path path, final long lengthBytes)
    {
        return create(path, lengthBytes, false);
    }

    /** Creates a file that, if it keeps its data, grows by its initial length whenever it is full. */
    static PreparedFile create(final Path path, final long lengthBytes, final boolean keepsData)
    {
        if (lengthBytes < PAGE_BYTES || 0 != lengthBytes % PAGE_BYTES)
        {
            throw new LoadException("a file of " + lengthBytes + " bytes is no multiple of " + PAGE_BYTES);
        }

        final Path directory = path.toAbsolutePath().getParent();
        try
        {
            DiskRoom.require(directory, lengthBytes + SPARE_BYTES);
            final FileChannel channel = FileChannel.open(
                path, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
            path.toFile().deleteOnExit(); // Also when this process is told to end in the middle of it all.
            final PreparedFile file = new PreparedFile(path, channel, lengthBytes, keepsData);
            file.fill(directory);

            return file;
        }
        catch (final IOException ex)
        {
            throw new LoadException("cannot prepare " + path + ": " + ex, ex);
        }
    }

    private void fill(final Path directory) throws IOException
    {
        try (FileChannel parent = FileChannel.open(directory, StandardOpenOption.READ))
        {
            final ByteBuffer zeros = ByteBuffer.allocateDirect(PAGE_BYTES);
            if (keepsData)
            {
                grow();
            }

            for (; allocatedBytes < lengthBytes; allocatedBytes += PAGE_BYTES)
            {
                write(zeros.clear(), allocatedBytes);
            }

            channel.force(true);
            parent.force(true);
        }
        catch (final IOException | LoadException ex)
        {
            close();
            throw ex;
        }
    }

    /**
     * Writes a record, or several in a row, after the last one; not yet durable.
     *
     * @param records with what is to be written between position and limit, no longer than the file.
     */
    void append(final ByteBuffer records)
    {
        final int length = records.remaining();
        if (keepsData && position + length > allocatedBytes)
        {
            grow();
        }
        else if (position + length > allocatedBytes)
        {
            position = 0;
        }

        write(records, position);
        position += length;
    }

    private void grow()
    {
        try (ChildProcess fallocate = ChildProcess.talk("fallocate of " + path, List.of(
            "sh", "-c", "fallocate -o $1 -l $2 -- \"$0\" && echo allocated",
            path.toString(), Long.toString(allocatedBytes), Long.toString(lengthBytes))))
        {
            fallocate.await("allocated", TimeUnit.MINUTES.toNanos(1));
        }

        allocatedBytes += lengthBytes;
    }

    /** Returns when all that was written is durable: one {@code fdatasync}. */
    void sync()
    {
        try
        {
            channel.force(false);
        }
        catch (final IOException ex)
        {
            throw new LoadException("cannot sync " + path + ": " + ex, ex);
        }
    }

    private void write(final ByteBuffer source, final long from)
    {
        try
        {
            for (long offset = from; source.hasRemaining(); )
            {
                offset += channel.write(source, offset);
            }
        }
        catch (final IOException ex)
        {
            throw new LoadException("cannot write " + path + ": " + ex, ex);
        }
    }

    @Override
    public void close() throws IOException
    {
        channel.close();
        Files.deleteIfExists(path);
    }
}
