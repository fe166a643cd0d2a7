package io.belay.replication.client;

import java.util.ArrayDeque;

/**
 * A FIFO queue of the appends to one paused market. They are copied out of the request stream, which all markets share, so that
 * they do not block appends to other markets.
 */
final class PausedAppends
{
    /** Maximum queued payload. Further appends are refused with WINDOW_FULL, unless they are within a client's share. */
    static final int BYTES_MAX = 16 << 20;
    /** The maximum memory for the appends of one client in all markets. */
    static final int CLIENT_BYTES_MAX = 64 << 20;
    /** What a client may have queued although another one has filled the queue, up to twice the queue's limit. */
    static final int CLIENT_SHARE_BYTES = 64 << 10;

    /** The approximate size of the objects that hold an append. */
    private static final int OVERHEAD_BYTES = 160;

    private final ArrayDeque<Append> waiting = new ArrayDeque<>();
    private long bytes;
    /** Cached because every append checks it, which saves a cache miss on the deque. */
    private boolean isEmpty = true;

    boolean isEmpty()
    {
        return isEmpty;
    }

    /** Queues a copy of an append. Returns false if the queue is full, or the client has queued too much. */
    boolean add(final Append append)
    {
        final long clientBytes = append.session.pausedBytes + OVERHEAD_BYTES + append.length;
        if (clientBytes > CLIENT_BYTES_MAX || bytes + append.length > (clientBytes <= CLIENT_SHARE_BYTES ? 2L : 1L) * BYTES_MAX)
        {
            return false;
        }

        waiting.addLast(append.copy());
        bytes += append.length;
        append.session.pausedBytes = clientBytes;
        isEmpty = false;

        return true;
    }

    /** Returns the oldest append, or null if the queue is empty. */
    Append first()
    {
        return isEmpty ? null : waiting.peekFirst();
    }

    void removeFirst()
    {
        final Append append = waiting.removeFirst();
        bytes -= append.length;
        append.session.pausedBytes -= OVERHEAD_BYTES + append.length;
        isEmpty = waiting.isEmpty();
    }
}
