package io.belay.files.peer;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

import org.agrona.CloseHelper;

/** What a server sends to one asker. It stays as it is while it is open. */
public interface Served extends AutoCloseable
{
    /** In bytes. */
    long length();

    /** Fills a buffer with the bytes from an offset on. */
    void read(long offset, ByteBuffer target) throws IOException;

    @Override
    void close();

    /** Of an array, which is not copied. */
    static Served of(final byte[] bytes)
    {
        return new Served()
        {
            @Override
            public long length()
            {
                return bytes.length;
            }

            @Override
            public void read(final long offset, final ByteBuffer target)
            {
                target.put(bytes, (int)offset, target.remaining());
            }

            @Override
            public void close()
            {
            }
        };
    }

    /** Of a part of a file, which is closed with this. */
    static Served of(final FileChannel file, final long from, final long lengthMax) throws IOException
    {
        final long length = Math.max(0, Math.min(lengthMax, file.size() - from));

        return new Served()
        {
            @Override
            public long length()
            {
                return length;
            }

            @Override
            public void read(final long offset, final ByteBuffer target) throws IOException
            {
                final long start = from + offset - target.position();
                while (target.hasRemaining())
                {
                    if (file.read(target, start + target.position()) < 0)
                    {
                        throw new EOFException("it has become shorter");
                    }
                }
            }

            @Override
            public void close()
            {
                CloseHelper.quietClose(file);
            }
        };
    }
}
