package io.belay.files.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Streams a byte range of a file. Uses positional reads, so other readers can share the channel. */
public final class FileRange extends InputStream
{
    private final FileChannel channel;
    private final boolean ownsChannel;
    private long position;
    private long remaining;

    /**
     * Creates a stream.
     *
     * @param channel the open file.
     * @param offset  the offset of the first byte.
     * @param length  the maximum number of bytes to read.
     * @param ownsChannel whether closing this stream also closes the channel.
     */
    public FileRange(final FileChannel channel, final long offset, final long length, final boolean ownsChannel)
    {
        this.channel = channel;
        this.ownsChannel = ownsChannel;
        position = offset;
        remaining = length;
    }

    @Override
    public int read() throws IOException
    {
        final byte[] one = new byte[1];

        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(final byte[] bytes, final int offset, final int length) throws IOException
    {
        final int count = 0 == remaining ? -1 :
            channel.read(ByteBuffer.wrap(bytes, offset, (int)Math.min(length, remaining)), position);
        position += Math.max(0, count);
        remaining -= Math.max(0, count);

        return 0 == length ? 0 : count;
    }

    @Override
    public void close() throws IOException
    {
        if (ownsChannel)
        {
            channel.close();
        }
    }
}
