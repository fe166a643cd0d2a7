package io.belay.node.runtime;

import io.belay.replication.internal.follower.CaughtUpTime;
import io.belay.replication.internal.follower.FollowerProgress;
import io.belay.sbe.repair.FollowerState;

import java.util.function.LongSupplier;

/**
 * Decides whether a follower's copy of a market is too old for readers that could use another node. Unlike
 * {@link FollowerProgressGauge}, it runs on the owner agent's thread, so it also notices a stalled journal. Not thread-safe.
 */
final class FollowerStaleness
{
    private final FollowerProgress progress;
    private final LongSupplier lagNsMax;
    private final CaughtUpTime caughtUp = new CaughtUpTime(0);

    FollowerStaleness(final FollowerProgress progress, final LongSupplier lagNsMax)
    {
        this.progress = progress;
        this.lagNsMax = lagNsMax;
    }

    /** Must be called periodically while the node is a follower. */
    boolean isStale(final long durablePosition, final long nowNs)
    {
        if (FollowerState.FOLLOWING != progress.state())
        {
            caughtUp.reset(nowNs);

            return true;
        }

        final long responseNs = progress.responseNs();
        caughtUp.sample(durablePosition, progress.ownerCommittedPosition(), responseNs);

        return !caughtUp.isKnown() || caughtUp.ageNs(nowNs) > lagNsMax.getAsLong();
    }
}
