package io.belay.fanout;

import java.util.Map;

import io.belay.support.api.Internal;

/** The source of a reader's frames, such as a local node or a server on another machine. Not thread-safe. */
@Internal
public interface FrameSource extends AutoCloseable
{
    /**
     * Delivers the next frames.
     *
     * @param handler receives the frames. It may {@linkplain CommittedFrame#refuse refuse} a frame, which is then redelivered.
     * @param limit   the maximum number of frames.
     * @return the number of frames that the handler accepted.
     */
    int poll(FrameHandler handler, int limit);

    /**
     * Waits for more frames after an empty poll.
     *
     * @param leftNs the maximum time to wait, in nanoseconds.
     */
    void idle(long leftNs);

    /** Resets the idle strategy once a wait is over. */
    void reset();

    /**
     * Returns whether frames are pending for which no wake-up signal will come, so that the caller must poll again soon.
     */
    boolean isBehind();

    /** Ends the current or the next {@link #idle}, if the source can. Thread-safe. */
    default void wake()
    {
    }

    /** Returns whether every frame that the node knows to be committed has been delivered. */
    default boolean isAtHead()
    {
        return false;
    }

    /** See {@link BelayReader#isLocalNodeStale}. */
    default boolean isStale()
    {
        return false;
    }

    /** Returns the number of committed frames that have not been delivered, or {@link BelayReader#UNKNOWN_LAG}. */
    default long lagFrames()
    {
        return BelayReader.UNKNOWN_LAG;
    }

    /**
     * Returns the last delivered frame of each market, by name.
     */
    Map<String, ReadPosition> positions();

    /**
     * Returns the name of the node being read; empty while there is none.
     */
    String nodeName();

    /**
     * Returns how often the source has continued at another node, or at one that had restarted.
     */
    long reconnectCount();

    @Override
    void close();
}
