package io.belay.transfer;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The sender's state for one receiver: its progress through a file, or a pending response without a file.
 *
 * @param <Q> type of the requests.
 */
public abstract class FileTransfer<Q extends FileRequest> implements AutoCloseable
{
    /** The receiver's latest request. */
    protected Q request;
    long totalLength;
    long nextOffset;
    long limit;
    long lastRequestNs;
    boolean isResponsePending;

    /** Finds the requested file and calls {@link #reply}. Returns false if the receiver already has the whole file. */
    protected abstract boolean begin();

    /** Prepares an error response: the file cannot be read or, if the cause is null, the request is invalid. */
    protected abstract void refuse(RuntimeException cause);

    /** Starts sending an open file of the given length from an offset. If both are 0, only a response without data is sent. */
    protected final void reply(final long fromOffset, final long length)
    {
        totalLength = length;
        nextOffset = fromOffset;
        limit = fromOffset;
        isResponsePending = 0 == length;
    }

    protected abstract void read(long offset, MutableDirectBuffer target, int length);

    /** Sends a chunk, or the response without data. Returns false on back pressure. */
    protected abstract boolean send(long offset, DirectBuffer chunk, int length);

    /** Returns the maximum length of a chunk in bytes. */
    protected abstract int chunkLengthMax();

    @Override
    public abstract void close();
}
