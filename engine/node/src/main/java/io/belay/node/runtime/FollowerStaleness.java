package io.belay.node.runtime;

import io.belay.replication.internal.follower.FollowerProgress;
import io.belay.sbe.repair.FollowerState;

/**
 * Decides whether a follower's copy of a market is too old for readers that could use another node. A busy follower always lacks
 * the newest entries, so it is stale only if it lacks some that were committed longer ago than a limit. Not thread-safe.
 */
final class FollowerStaleness
{
    private final FollowerProgress progress;
    private final long lagNsMax;
    /** The committed position in an earlier response of the owner, and the time of that response. */
    private long markPosition;
    private long markNs;
    private boolean hasMark;
    private boolean hasCaughtUp;
    private long caughtUpNs;

    FollowerStaleness(final FollowerProgress progress, final long lagNsMax)
    {
        this.progress = progress;
        this.lagNsMax = lagNsMax;
    }

    /** Must be called periodically while the node is a follower. */
    boolean isStale(final long durablePosition, final long nowNs)
    {
        if (FollowerState.FOLLOWING != progress.state())
        {
            hasMark = false;
            hasCaughtUp = false;

            return true;
        }

        if (!hasMark || durablePosition >= markPosition)
        {
            hasCaughtUp = hasMark;
            caughtUpNs = markNs;
            hasMark = true;
            markNs = progress.responseNs();
            markPosition = progress.ownerCommittedPosition();
        }

        return !hasCaughtUp || nowNs - caughtUpNs > lagNsMax;
    }
}
