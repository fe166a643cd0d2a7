package io.belay.replication.client;

import java.util.ArrayDeque;

/**
 * A FIFO queue of the appends to one paused market. They are copied out of the request stream, which all markets share, so that
 * they do not block appends to other markets.
 */
final class PausedAppends
{
    /** Maximum queued payload. Further appends are refused with WINDOW_FULL. */
    static final int BYTES_MAX = 16 << 20;

    private final ArrayDeque<Append> waiting = new ArrayDeque<>();
    private long bytes;
    /** Cached because every append checks it, which saves a cache miss on the deque. */
    private boolean isEmpty = true;

    boolean isEmpty()
    {
        return isEmpty;
    }

    /** Queues a copy of an append. Returns false if the queue is full. */
    boolean add(final Append append)
    {
        if (bytes + append.length > BYTES_MAX)
        {
            return false;
        }

        waiting.addLast(append.copy());
        bytes += append.length;
        isEmpty = false;

        return true;
    }

    /** Returns the oldest append, or null if the queue is empty. */
    Append first()
    {
        return waiting.peekFirst();
    }

    void removeFirst()
    {
        bytes -= waiting.removeFirst().length;
        isEmpty = waiting.isEmpty();
    }
}
