package io.belay.replication.term;

import io.belay.replication.client.Admission;
import io.belay.replication.feed.Quorum;
import io.belay.replication.feed.StandbyFeed;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.wal.Claim;

/**
 * Catches up the standby of a degraded market, and starts a term at W=2 once both replicas have all entries.
 * <p>
 * Appends continue during the catch-up. They are paused for the last entries, once the lag is small enough to be sent quickly.
 * They are also paused briefly if the lag has not decreased for half a second, so that the standby catches up under any load.
 * A market that degrades automatically does not pause while its standby {@linkplain SlowStandbyDetector is slow}.
 */
final class StandbyJoin
{
    static final long CHECK_INTERVAL_NS = 20_000_000L;

    private static final long RETRY_NS = 500_000_000L;
    /** A very slow standby is unresponsive part of the time. It is reported as slow for this long after the last check. */
    private static final long SLOW_REPORT_NS = 5_000_000_000L;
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
    private final SlowStandbyDetector slowStandby;
    private boolean isSlowStandbyReported;
    private long lastSlowNs;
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
        final OwnerNode node)
    {
        this.market = market;
        this.quorum = quorum;
        this.admission = admission;
        this.nodes = nodes;
        slowStandby = new SlowStandbyDetector(node.config().replicaTimeoutNs());
        reset(node.nanoTime());
    }

    /** Returns whether the market stays degraded because its standby is slow. */
    boolean isStandbySlow(final long nowNs)
    {
        return isSlowStandbyReported && nowNs - lastSlowNs < SLOW_REPORT_NS;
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
        if (null != nodes.marketList && feed.slot().isMatched() &&
            !nodes.marketList.isMergedWith(market.log().marketId(), feed.slot().nodeId, feed.slot().journalId))
        {
            return null; // The next epoch could not start, so the market would only stop.
        }

        final boolean isLogIdle = market.isBelowMinimumW(); // No append needs to be paused then.
        if (isFinishing ? !admission.isPaused(nowNs) : hasMissedEntries(feed))
        {
            abandonAttempt(nowNs);
        }
        else if ((isFinishing || isLogIdle) && areBothCaughtUp(feed))
        {
            reset(nowNs);
            isSlowStandbyReported = false;

            return OwnershipDecision.begin(market.replicatedTerm(Claim.OWNS, feed.slot().nodeId), "the standby has caught up");
        }
        else if (!isLogIdle && nowNs - nextCheckNs >= 0 && Long.MAX_VALUE != feed.lagEntries())
        {
            check(feed, nowNs);
        }

        return null;
    }

    /** A standby that was up to date has no catch-up, so it does not receive the entries that have been appended since. */
    private boolean hasMissedEntries(final StandbyFeed feed)
    {
        return feed.isReady() && feed.sentPosition() < market.log().lastPosition();
    }

    private boolean areBothCaughtUp(final StandbyFeed feed)
    {
        final long last = market.log().lastPosition();

        return quorum.local().ackedPosition >= last && feed.hasAcked(last);
    }

    private void check(final StandbyFeed feed, final long nowNs)
    {
        if (market.definition.degrades() && slowStandby.check(feed.slot().ackedPosition, feed.sentPosition()))
        {
            onSlowStandby(feed, nowNs);
        }
        else if (!isFinishing)
        {
            checkLag(feed, nowNs);
        }

        nextCheckNs = nowNs + CHECK_INTERVAL_NS;
    }

    /** The catch-up may now last indefinitely, so it gives way to markets that accept no appends until theirs has run. */
    private void onSlowStandby(final StandbyFeed feed, final long nowNs)
    {
        lastSlowNs = nowNs;
        if (!isSlowStandbyReported)
        {
            isSlowStandbyReported = true;
            market.reportCondition("the standby is slow to acknowledge entries, so the market stays at W=1; if that lasts, " +
                "check the standby's disk and network", true);
        }

        if (isFinishing)
        {
            admission.resume();
        }

        reset(nowNs);
        if (feed.isDelayingStoppedMarket())
        {
            feed.endSession(nowNs + RETRY_NS);
        }
        else if (feed.lagEntries() <= LAG_ENTRIES)
        {
            feed.awaitAck(); // Reading and sending each new entry on its own would delay the appends, and gain nothing.
        }
    }

    private void checkLag(final StandbyFeed feed, final long nowNs)
    {
        final long lag = feed.lagEntries();
        final long position = market.log().lastPosition() - lag;
        final long sent = 0 == previousStandbyPosition ? 0 : position - previousStandbyPosition;
        final boolean isNear = lag <= Math.max(LAG_ENTRIES, sent);
        isFinishing = isNear && (feed.hasAcked(previousLastPosition) || ++slowChecks > SLOW_CHECKS_MAX);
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
    }

    private void abandonAttempt(final long nowNs)
    {
        reset(nowNs + RETRY_NS);
        admission.resume();
        final StandbyFeed feed = quorum.standby();
        if (null != feed && feed.isReady())
        {
            feed.endSession(nextAttemptNs); // The next session starts a catch-up.
        }
    }
}
