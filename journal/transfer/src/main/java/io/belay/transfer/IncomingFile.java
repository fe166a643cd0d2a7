package io.belay.transfer;

import io.belay.support.api.PublicApi;
import org.agrona.DirectBuffer;

/**
 * A file that is being received sequentially. The partial file survives a restart. Not thread-safe; methods may block on disk
 * I/O.
 */
@PublicApi
public interface IncomingFile extends AutoCloseable
{
    /**
     * Returns the length of the complete file.
     *
     * @return the length in bytes.
     */
    long totalLength();

    /**
     * Returns the length received so far, which is the offset of the next chunk.
     *
     * @return the length in bytes.
     */
    long length();

    /**
     * Reads and digests the next part of a resumed file, because the digests must cover all bytes. Appending is allowed once this
     * method returns 0.
     *
     * @param lengthMax maximum number of bytes to read in this call.
     * @return the number of bytes that remain to be digested.
     */
    long rehash(int lengthMax);

    /**
     * Appends the next bytes. They are not necessarily fsynced on return.
     *
     * @param buffer contains the bytes; not retained after the call.
     * @param offset offset of the bytes in the buffer.
     * @param length number of bytes.
     */
    void append(DirectBuffer buffer, int offset, int length);

    /** Deletes the partial file. */
    void drop();

    /** Closes the file. Keeps the partial file for resumption, unless it is corrupt. Idempotent. */
    @Override
    void close();
}
