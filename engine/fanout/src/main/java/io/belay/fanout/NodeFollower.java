package io.belay.fanout;

import io.belay.support.api.Internal;

/** Reads the committed frames of one node without blocking. Not thread-safe. */
@Internal
public interface NodeFollower extends AutoCloseable
{
    /** Returned by {@link #leasedPosition()} if the node holds no valid read lease. */
    long NO_LEASE = -1;

    /**
     * Delivers the committed frames that are available, without waiting for new ones.
     *
     * @param handler receives the frames.
     * @param limit   the maximum number of frames to deliver.
     * @return the number of frames delivered.
     * @throws ReaderException if the reader cannot continue. No frame is skipped silently.
     */
    int poll(FrameHandler handler, int limit);

    /**
     * Ends the current poll before a frame, which a later poll delivers again. Only the handler may call this.
     *
     * @param frame the frame that the handler has received and does not handle now.
     */
    default void defer(final CommittedFrame frame)
    {
        frame.refuse();
    }

    /**
     * Returns the maximum time in nanoseconds that the thread may sleep after a poll that delivered nothing.
     */
    long maxSleepNs();

    /**
     * Returns whether every frame that the node knows to be committed has been delivered; false while there is no node,
     * and while the reader {@linkplain #isUnconfirmed is unconfirmed}.
     */
    boolean isAtHead();

    /**
     * Returns whether there is a node that has not yet confirmed the last frame handled, because it lacks that frame or does not
     * know that it is committed. The node may be catching up, or its log may have been replaced.
     */
    boolean isUnconfirmed();

    /**
     * Returns whether the node believes that it owns one of the markets. This can remain true for 2 s after the node dies.
     */
    boolean isAtOwner();

    /** Returns whether the node is known to be a follower of one of the markets, which cannot take that market over. */
    default boolean isAtFollower()
    {
        return false;
    }

    /**
     * Returns a log position that covers every frame that any process could have observed as committed before this call, as a
     * durable append or through a reader at any node. A read that arrived before this call is linearizable if it is answered once
     * {@link #hasConsumed} is true for that position. Reads the clocks, and allocates nothing.
     *
     * @return the position, or {@link #NO_LEASE} if this node cannot guarantee that now.
     * @throws IllegalStateException unless the follower reads exactly one market.
     */
    long leasedPosition();

    /**
     * Returns whether {@link #poll} has delivered every frame up to a position. Control entries count as positions, so a poll
     * that delivers no frame can make this true.
     *
     * @param position a position in the market's log.
     * @throws IllegalStateException unless the follower reads exactly one market.
     */
    boolean hasConsumed(long position);

    /**
     * Returns the name of the node being read; empty while there is none.
     */
    String nodeName();

    @Override
    void close();
}
