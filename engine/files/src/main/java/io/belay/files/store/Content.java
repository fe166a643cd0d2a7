package io.belay.files.store;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/** What an object is to hold. It can be read again and again, and is the same each time. */
public interface Content
{
    /** In bytes. */
    long length();

    /** From an offset to the end; the caller closes it. */
    InputStream open(long offset) throws IOException;

    /** Of an array, which is not copied. */
    static Content of(final byte[] bytes)
    {
        return new Content()
        {
            @Override
            public long length()
            {
                return bytes.length;
            }

            @Override
            public InputStream open(final long offset)
            {
                return new ByteArrayInputStream(bytes, (int)offset, bytes.length - (int)offset);
            }
        };
    }
}
