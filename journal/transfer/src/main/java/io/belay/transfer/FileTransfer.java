package io.belay.transfer;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The way of one asker through one file, or to an answer without one.
 *
 * @param <Q> what is asked.
 */
public abstract class FileTransfer<Q extends FileRequest> implements AutoCloseable
{
    /** The asker's last one. */
    protected Q request;
    long totalLength;
    long nextOffset;
    long limit;
    long heardNs;
    boolean isAnswerOwed;

    /** Finds what is asked for, and {@link #reply replies}; false when the asker has all of it. */
    protected abstract boolean begin();

    /** Replies that the file cannot be read, or without a cause that the request makes no sense. */
    protected abstract void refuse(RuntimeException cause);

    /** A file is open, and is of use from an offset on; or there is only an answer, and both are 0. */
    protected final void reply(final long fromOffset, final long length)
    {
        totalLength = length;
        nextOffset = fromOffset;
        limit = fromOffset;
        isAnswerOwed = 0 == length;
    }

    protected abstract void read(long offset, MutableDirectBuffer target, int length);

    /** Sends a chunk, or the answer; false when there is no room. */
    protected abstract boolean send(long offset, DirectBuffer chunk, int length);

    /** Longest chunk that can be sent. */
    protected abstract int chunkLengthMax();

    @Override
    public abstract void close();
}
