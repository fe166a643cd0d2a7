package io.belay.files.peer;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

import org.agrona.CloseHelper;

/** The content that a server sends to one client. The content does not change while it is open. */
public interface ServedContent extends AutoCloseable
{
    /** Returns the length in bytes. */
    long length();

    /** Fills the buffer with the bytes that start at the given offset. */
    void read(long offset, ByteBuffer target) throws IOException;

    @Override
    void close();

    /** Wraps an array without copying it. */
    static ServedContent of(final byte[] bytes)
    {
        return new ServedContent()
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

    /** Wraps a range of a file. Closing the result closes the file. */
    static ServedContent of(final FileChannel file, final long from, final long lengthMax) throws IOException
    {
        final long length = Math.max(0, Math.min(lengthMax, file.size() - from));

        return new ServedContent()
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
                        throw new EOFException("the file was truncated while it was being served");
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
