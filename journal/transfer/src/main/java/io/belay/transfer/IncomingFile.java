package io.belay.transfer;

import org.agrona.DirectBuffer;

/**
 * Takes a copy of a file, in order; a part survives a restart. Of one thread.
 */
public interface IncomingFile extends AutoCloseable
{
    /** Of the whole, in bytes. */
    long totalLength();

    /** How many bytes are there: the next ones begin at this offset. */
    long length();

    /**
     * Reads back a piece of what an earlier life has left, since digests are of all bytes, and says how many bytes are
     * still to be read. At 0 the next ones can be taken.
     */
    long rehash(int lengthMax);

    /** Takes the next bytes. They are not durable on return. */
    void append(DirectBuffer buffer, int offset, int length);

    /** Deletes what is there. */
    void drop();

    /** Leaves what is there, to be gone on with, unless it is damaged. Idempotent. */
    @Override
    void close();
}
