package io.belay.files.store;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

import io.belay.support.api.PublicApi;

/**
 * The bytes to write to an object with {@link SegmentStore#write}.
 * <p>
 * An object store may open the content several times, for example to compute a checksum or to retry an upload, so an
 * implementation must return the same bytes every time. The object stores of Belay use the content only during the call to
 * {@code write}, and an implementation need not be thread-safe.
 */
@PublicApi
public interface Content
{
    /**
     * Returns the length of the content.
     *
     * @return the length in bytes.
     */
    long length();

    /**
     * Opens a stream from an offset to the end of the content. May block on I/O.
     *
     * @param offset the offset in bytes of the first byte to read, from 0 to {@link #length()}.
     * @return a new stream, which the caller must close.
     * @throws IOException if the content cannot be opened.
     */
    InputStream open(long offset) throws IOException;

    /**
     * Wraps an array without copying it.
     *
     * @param bytes the content. The caller must not modify the array while the result is in use.
     * @return content that reads from the array.
     */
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
