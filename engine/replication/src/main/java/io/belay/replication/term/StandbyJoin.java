package io.belay.replication.term;

import io.belay.replication.client.Admission;
import io.belay.replication.feed.Quorum;
import io.belay.replication.feed.StandbyFeed;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.wal.Claim;

/**
 * Catches up the standby of a degraded market, and starts a term at W=2 once both replicas have all entries.
 * <p>
 * Appends continue during the catch-up. They are paused for the last entries, once the lag is small enough to be sent quickly.
 * They are also paused briefly if the lag has not decreased for half a second, so that the standby catches up under any load.
 */
final class StandbyJoin
{
    private static final long RETRY_NS = 500_000_000L;
    private static final long CHECK_INTERVAL_NS = 20_000_000L;
    private static final long LAG_ENTRIES = 256;
    /**
     * A process that has just started is slow to store its first entries. Appends are not paused for it until this many checks
     * have passed.
     */
    private static final int SLOW_CHECKS_MAX = 25;

    private final MarketOwnership market;
    private final Quorum quorum;
    private final Admission admission;
    private final PeerNodes nodes;
    private boolean isFinishing;
    private long nextAttemptNs;
    private long nextCheckNs;
    private long previousLag;
    private long previousStandbyPosition;
    private long previousLastPosition;
    private int slowChecks;
    private long smallestLag;
    private int checksWithoutProgress;

    StandbyJoin(
        final MarketOwnership market,
        final Quorum quorum,
        final Admission admission,
        final PeerNodes nodes,
        final long nowNs)
    {
        this.market = market;
        this.quorum = quorum;
        this.admission = admission;
        this.nodes = nodes;
        reset(nowNs);
    }

    /** Restarts the join, no earlier than the given time. */
    void reset(final long earliestNs)
    {
        isFinishing = false;
        nextAttemptNs = earliestNs;
        nextCheckNs = earliestNs;
        previousLag = Long.MAX_VALUE;
        previousStandbyPosition = 0;
        previousLastPosition = Long.MAX_VALUE;
        slowChecks = 0;
        smallestLag = Long.MAX_VALUE;
        checksWithoutProgress = 0;
    }

    /** Returns whether there is no work until a message arrives. */
    boolean isIdle()
    {
        return !isFinishing && (OwnerState.LIVE != market.state() || 1 != market.w() || !isReachable());
    }

    private boolean isReachable()
    {
        final StandbyFeed feed = quorum.standby();

        return null != feed && feed.link().isAlive() && !nodes.isShuttingDown(feed.slot().nodeId);
    }

    /** Advances the catch-up. Returns the term at W=2 once both replicas have all entries, otherwise null. */
    OwnershipDecision step(final long nowNs)
    {
        if (!isReachable() || nowNs - nextAttemptNs < 0)
        {
            if (isFinishing)
            {
                abandonAttempt(nowNs);
            }

            return null;
        }

        final StandbyFeed feed = quorum.standby();
        feed.drive(nowNs);
        if (!isFinishing)
        {
            checkLag(feed.lagEntries(), nowNs);
        }
        else if (!admission.isPaused(nowNs))
        {
            abandonAttempt(nowNs);
        }
        else if (areBothCaughtUp(feed))
        {
            reset(nowNs);

            return OwnershipDecision.begin(market.replicatedTerm(Claim.OWNS, feed.slot().nodeId), "the standby has caught up");
        }

        return null;
    }

    private boolean areBothCaughtUp(final StandbyFeed feed)
    {
        final long last = market.log().lastPosition();

        return quorum.local().ackedPosition >= last && feed.hasAcked(last);
    }

    private void checkLag(final long lag, final long nowNs)
    {
        if (Long.MAX_VALUE == lag || nowNs - nextCheckNs < 0)
        {
            return;
        }

        final long position = market.log().lastPosition() - lag;
        final long sent = 0 == previousStandbyPosition ? 0 : position - previousStandbyPosition;
        final boolean isNear = lag <= Math.max(LAG_ENTRIES, sent);
        isFinishing = isNear && (quorum.standby().hasAcked(previousLastPosition) || ++slowChecks > SLOW_CHECKS_MAX);
        if (isFinishing)
        {
            admission.pause(nowNs + OwnerChangeRunner.PAUSE_TIMEOUT_NS);
        }
        else if (!isNear && lag >= previousLag && checksWithoutProgress >= SLOW_CHECKS_MAX)
        {
            admission.pause(nowNs + CHECK_INTERVAL_NS);
        }

        if (checksWithoutProgress < SLOW_CHECKS_MAX) // At the limit, the lag is due to load rather than to a brief stall.
        {
            checksWithoutProgress = lag < smallestLag ? 0 : checksWithoutProgress + 1;
            smallestLag = Math.min(smallestLag, lag);
        }

        previousLag = lag;
        previousStandbyPosition = position;
        previousLastPosition = market.log().lastPosition();
        nextCheckNs = nowNs + CHECK_INTERVAL_NS;
    }

    private void abandonAttempt(final long nowNs)
    {
        reset(nowNs + RETRY_NS);
        admission.resume();
        final StandbyFeed feed = quorum.standby();
        if (null != feed && feed.isReady())
        {
            feed.endSession(nextAttemptNs); // The standby was up to date, so its catch-up has ended and would miss new entries.
        }
    }
}
