package io.belay.replication.client;

import java.util.ArrayDeque;

/**
 * Appends of one market that wait, in their order, so that those of others need not: the stream that brings them is one
 * for all.
 */
final class WaitingAppends
{
    /** Beyond it, clients are told that their window is full. */
    static final int BYTES_MAX = 16 << 20;

    private final ArrayDeque<Append> waiting = new ArrayDeque<>();
    private long bytes;
    /** Every append asks this, and need not load the queue for it. */
    private boolean isEmpty = true;

    boolean isEmpty()
    {
        return isEmpty;
    }

    /** False when there is no room. */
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

    /** The oldest one, or null. */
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
