package io.belay.kv.serve;

import java.util.concurrent.TimeUnit;

/**
 * Decides when a replica appends a KvTime frame because its shard is more than a minute behind another one. The nodes know the
 * timestamps of all shards, and the owner raises those of the market at such a frame. This class reads no clock.
 */
final class RaiseRequests
{
    /** How long a read waits to be raised. It allows for a node's report to arrive, and for the delay of a standby's replica. */
    static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(4);
    /** How long a replica on another node leaves the frame to the owner's replica. */
    private static final long STANDBY_DELAY_NS = TimeUnit.SECONDS.toNanos(1);
    /** A request after a longer pause has another cause. */
    private static final long PAUSE_NS_MAX = TimeUnit.SECONDS.toNanos(2);
    private static final long FAILURE_REPORTED_NS = TimeUnit.MINUTES.toNanos(1);

    private boolean hasRequests;
    private long firstNs;
    private long lastNs;
    private boolean isFrameWanted;
    private long frameWantedNs;

    /** Notes that a timestamp is out of reach, and returns whether waiting for the raise is still worthwhile. */
    boolean request(final long nowNs)
    {
        firstNs = hasRequests && nowNs - lastNs <= PAUSE_NS_MAX ? firstNs : nowNs;
        lastNs = nowNs;
        hasRequests = true;
        frameWantedNs = isFrameWanted ? frameWantedNs : nowNs;
        isFrameWanted = true;

        return nowNs - firstNs < PATIENCE_NS;
    }

    /** Must be called when any replica's KvTime frame is applied. */
    void onTimeFrame()
    {
        isFrameWanted = false;
    }

    /** Must be called when the shard's timestamps have jumped. */
    void onJump()
    {
        hasRequests = false;
    }

    boolean isFrameDue(final boolean isOwner, final long nowNs)
    {
        return isFrameWanted && (isOwner || nowNs - frameWantedNs >= STANDBY_DELAY_NS);
    }

    /** Returns whether requests have recently been in vain. */
    boolean hasFailed(final long nowNs)
    {
        return hasRequests && lastNs - firstNs >= PATIENCE_NS && nowNs - lastNs < FAILURE_REPORTED_NS;
    }
}
