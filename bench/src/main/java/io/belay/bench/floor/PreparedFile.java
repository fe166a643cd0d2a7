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
import io.belay.bench.process.LineProtocol;
import io.belay.support.child.ChildProcess;

/**
 * A file whose blocks are all written and fsynced before the measurement, so that an fsync pays only for the data and not for
 * growing the file. Records are written sequentially and wrap around at the end. Closing the file deletes it.
 * <p>
 * The file is filled with 4 KiB writes. After larger writes, each fsync would write back far more than had changed.
 */
final class PreparedFile implements RecordStore
{
    private static final int PAGE_BYTES = 4096;
    /** Free space that the file system needs in addition to the data. */
    private static final long SPARE_BYTES = 64L << 20;

    private final Path path;
    private final FileChannel channel;
    private final long lengthBytes;
    private long position;

    private PreparedFile(final Path path, final FileChannel channel, final long lengthBytes)
    {
        this.path = path;
        this.channel = channel;
        this.lengthBytes = lengthBytes;
    }

    /**
     * Creates the file, fills it with zeros and fsyncs it.
     *
     * @param path        a file that does not exist yet, in an existing directory.
     * @param lengthBytes the file's length, a multiple of 4 KiB.
     * @return the file, positioned at its start.
     * @throws LoadException with the reason, if the file cannot be created. No file is left behind.
     */
    static PreparedFile create(final Path path, final long lengthBytes)
    {
        return create(path, lengthBytes, true);
    }

    /** Like {@link #create(Path, long)}, but reserves the blocks with {@code fallocate} and does not write them. */
    static PreparedFile allocate(final Path path, final long lengthBytes)
    {
        return create(path, lengthBytes, false);
    }

    private static PreparedFile create(final Path path, final long lengthBytes, final boolean writesZeros)
    {
        if (lengthBytes < PAGE_BYTES || 0 != lengthBytes % PAGE_BYTES)
        {
            throw new LoadException("a file length of " + lengthBytes + " bytes is not a multiple of " + PAGE_BYTES);
        }

        final Path directory = path.toAbsolutePath().getParent();
        try
        {
            DiskSpaceCheck.require(directory, lengthBytes + SPARE_BYTES);
            final FileChannel channel = FileChannel.open(
                path, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
            path.toFile().deleteOnExit(); // Covers termination by a signal during the measurement.
            final PreparedFile file = new PreparedFile(path, channel, lengthBytes);
            file.fill(directory, writesZeros);

            return file;
        }
        catch (final IOException ex)
        {
            throw new LoadException("cannot prepare " + path + ": " + ex, ex);
        }
    }

    private void fill(final Path directory, final boolean writesZeros) throws IOException
    {
        try (FileChannel parent = FileChannel.open(directory, StandardOpenOption.READ))
        {
            if (writesZeros)
            {
                writeZeros();
            }
            else
            {
                reserveBlocks();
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

    /** Returns whether that many bytes can be appended without overwriting a record. */
    boolean hasSpaceFor(final int length)
    {
        return position + length <= lengthBytes;
    }

    @Override
    public void append(final ByteBuffer records)
    {
        final int length = records.remaining();
        if (!hasSpaceFor(length))
        {
            position = 0;
        }

        write(records, position);
        position += length;
    }

    private void writeZeros()
    {
        final ByteBuffer zeros = ByteBuffer.allocateDirect(PAGE_BYTES);
        for (long offset = 0; offset < lengthBytes; offset += PAGE_BYTES)
        {
            write(zeros.clear(), offset);
        }
    }

    private void reserveBlocks()
    {
        try (ChildProcess fallocate = LineProtocol.start("fallocate of " + path, List.of(
            "sh", "-c", "fallocate -l $1 -- \"$0\" && echo allocated", path.toString(), Long.toString(lengthBytes))))
        {
            LineProtocol.await(fallocate, "allocated", TimeUnit.MINUTES.toNanos(1));
        }
    }

    @Override
    public void sync()
    {
        try
        {
            channel.force(false);
        }
        catch (final IOException ex)
        {
            throw new LoadException("cannot fsync " + path + ": " + ex, ex);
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
