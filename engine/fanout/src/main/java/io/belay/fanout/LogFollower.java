package io.belay.fanout;

import io.belay.support.api.Internal;
import org.agrona.CloseHelper;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Follows one market for a replica of a state machine, such as a key-value store. It opens the reader, reopens it after a
 * failure, and tracks whether the replica has caught up and whether its node is the owner. Reads no clock. Not thread-safe.
 */
@Internal
public final class LogFollower implements AutoCloseable
{
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Supplier<NodeFollower> opener;
    private NodeFollower reader;
    private long openNs;
    private long atHeadNs;
    private boolean isAtHead;
    private boolean hasCaughtUp;
    private boolean isOwner;

    /**
     * Creates a follower, which opens its reader when it is first polled.
     *
     * @param opener  opens a reader after the replica's last applied frame.
     * @param startNs the current monotonic time.
     */
    public LogFollower(final Supplier<NodeFollower> opener, final long startNs)
    {
        this.opener = opener;
        openNs = startNs;
        atHeadNs = startNs;
    }

    /**
     * Delivers the committed frames that are available, and returns their number.
     *
     * @throws ReaderException if the log cannot be read. After this or an exception from the handler, call {@link #reopen}.
     */
    public int poll(final FrameHandler handler, final int limit, final long nowNs)
    {
        if (null == reader)
        {
            if (nowNs - openNs < 0)
            {
                return 0;
            }

            reader = opener.get();
        }

        // Check ownership before polling: a node that becomes the owner in between may have frames that were not read.
        final boolean isAtOwner = reader.isAtOwner();
        final int count = reader.poll(handler, limit);
        isAtHead = reader.isAtHead();
        hasCaughtUp = isAtHead || (hasCaughtUp && !reader.isUnconfirmed());
        atHeadNs = isAtHead ? nowNs : atHeadNs;
        isOwner = isAtOwner && (isOwner || isAtHead);

        return count;
    }

    /** Closes the reader. A poll opens it again after half a second and the given additional delay. */
    public void reopen(final long nowNs, final long delayNs)
    {
        close();
        openNs = nowNs + RETRY_NS + delayNs;
    }

    /** Returns whether a reader is open, although its node may be down. */
    public boolean isOpen()
    {
        return null != reader;
    }

    /** Returns whether the log of a running node is being read. */
    public boolean hasNode()
    {
        return null != reader && !reader.nodeName().isEmpty();
    }

    /** Returns whether the last poll has delivered every frame that the node knows to be committed. */
    public boolean isAtHead()
    {
        return isAtHead;
    }

    /** Returns whether the reader has reached the head of the log at some time since it was opened, and is still confirmed. */
    public boolean hasCaughtUp()
    {
        return hasCaughtUp;
    }

    /** Returns whether the node owns the market, and the reader has reached the head of the log since it became the owner. */
    public boolean isOwner()
    {
        return isOwner;
    }

    /** See {@link NodeFollower#isAtFollower}. */
    public boolean isAtFollower()
    {
        return null != reader && reader.isAtFollower();
    }

    /** Returns the time since the reader was last at the head of the log. */
    public long lagNs(final long nowNs)
    {
        return nowNs - atHeadNs;
    }

    /** See {@link NodeFollower#isUnconfirmed}. */
    public boolean isUnconfirmed()
    {
        return null != reader && reader.isUnconfirmed();
    }

    /** See {@link NodeFollower#defer}. */
    public void defer(final CommittedFrame frame)
    {
        reader.defer(frame);
    }

    /** See {@link NodeFollower#maxSleepNs}. */
    public long maxSleepNs()
    {
        return null == reader ? Long.MAX_VALUE : reader.maxSleepNs();
    }

    /** See {@link NodeFollower#leasedPosition}. */
    public long leasedPosition()
    {
        return null == reader ? NodeFollower.NO_LEASE : reader.leasedPosition();
    }

    /** See {@link NodeFollower#hasConsumed}. */
    public boolean hasConsumed(final long position)
    {
        return null != reader && reader.hasConsumed(position);
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(reader);
        reader = null;
        isAtHead = false;
        isOwner = false;
        hasCaughtUp = false; // The replica's state is valid, but becomes increasingly stale until the log is readable again.
    }
}
