package io.belay.files.cold;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.SequenceInputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

import io.belay.files.store.Directories;
import io.belay.files.store.FileRange;
import io.belay.files.store.RateLimiter;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.IoUtil;

/**
 * A spool in a file, with its tail buffered in memory. The file is open only during a write or a read, because there may be
 * thousands of spools.
 */
public final class FileSpool implements Spool
{
    private static final int BUFFER_LENGTH = 32 << 10;

    private final Path file;
    private final long fsyncLength;
    private ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private int bufferedLength;
    private long fileLength;

    /**
     * Creates a spool without a rate limit.
     *
     * @param file the spool file, which is created only when the buffer fills up.
     */
    public FileSpool(final Path file)
    {
        this(file, RateLimiter.NONE);
    }

    /**
     * Creates a spool.
     *
     * @param file the spool file, which is created only when the buffer fills up.
     * @param rateLimiter determines how often to fsync. A spool need not be durable, but see {@link RateLimiter#fsyncLength()}.
     */
    public FileSpool(final Path file, final RateLimiter rateLimiter)
    {
        this.file = file;
        fsyncLength = rateLimiter.fsyncLength();
    }

    @Override
    public void append(final DirectBuffer entry) throws IOException
    {
        buffer.putInt(bufferedLength, entry.capacity(), LITTLE_ENDIAN);
        buffer.putBytes(bufferedLength + Integer.BYTES, entry, 0, entry.capacity());
        final int length = bufferedLength + Integer.BYTES + entry.capacity();
        if (length >= BUFFER_LENGTH)
        {
            write(length);
            buffer = buffer.capacity() > 2 * BUFFER_LENGTH ? new ExpandableArrayBuffer() : buffer;
        }

        bufferedLength = length >= BUFFER_LENGTH ? 0 : length;
    }

    /** Writes the buffer to the file. A failed write leaves the spool unchanged. */
    private void write(final int length) throws IOException
    {
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw"))
        {
            Directories.requireFreeSpace(file.getParent(), length);
            out.seek(fileLength);
            out.write(buffer.byteArray(), 0, length);
            if (fileLength / fsyncLength != (fileLength + length) / fsyncLength)
            {
                out.getFD().sync();
            }
        }
        catch (final IOException ex)
        {
            throw new IOException(file + " cannot be written: " + ex.getMessage() + ". Free some space on that disk", ex);
        }

        fileLength += length;
    }

    @Override
    public InputStream open(final long offset) throws IOException
    {
        final int from = (int)Math.max(0, offset - fileLength);
        final InputStream tail = new ByteArrayInputStream(buffer.byteArray(), from, bufferedLength - from);

        return offset >= fileLength ? tail : new SequenceInputStream(
            new BufferedInputStream(new FileRange(FileChannel.open(file), offset, fileLength - offset, true), BUFFER_LENGTH),
            tail);
    }

    @Override
    public void close()
    {
        IoUtil.delete(file.toFile(), true);
    }
}
