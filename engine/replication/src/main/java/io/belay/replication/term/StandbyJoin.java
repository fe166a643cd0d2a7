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
    private static final long LOOK_NS = 20_000_000L;
    private static final long LAG_ENTRIES = 256;
    /**
     * A process that has just started is slow to store its first entries. Appends are not paused for it until this many checks
     * have passed.
     */
    private static final int SLOW_LOOKS_MAX = 25;

    private final PlacedMarket market;
    private final Quorum quorum;
    private final Admission admission;
    private final PeerNodes nodes;
    private boolean isClosing;
    private long nextNs;
    private long lookNs;
    private long lagSeen;
    private long positionSeen;
    private long lastSeen;
    private int slowLooks;
    private long leastLag;
    private int vainLooks;

    StandbyJoin(
        final PlacedMarket market,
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
        isClosing = false;
        nextNs = earliestNs;
        lookNs = earliestNs;
        lagSeen = Long.MAX_VALUE;
        positionSeen = 0;
        lastSeen = Long.MAX_VALUE;
        slowLooks = 0;
        leastLag = Long.MAX_VALUE;
        vainLooks = 0;
    }

    /** Returns whether there is no work until a message arrives. */
    boolean isIdle()
    {
        return !isClosing && (OwnerState.LIVE != market.state() || 1 != market.w() || !isReachable());
    }

    private boolean isReachable()
    {
        final StandbyFeed feed = quorum.standby();

        return null != feed && feed.link().isAlive() && !nodes.isLeaving(feed.slot().nodeId);
    }

    /** Advances the catch-up. Returns the term at W=2 once both replicas have all entries, otherwise null. */
    Decision step(final long nowNs)
    {
        if (!isReachable() || nowNs - nextNs < 0)
        {
            if (isClosing)
            {
                giveUp(nowNs);
            }

            return null;
        }

        final StandbyFeed feed = quorum.standby();
        feed.drive(nowNs);
        if (!isClosing)
        {
            look(feed.lagEntries(), nowNs);
        }
        else if (!admission.isHeld(nowNs))
        {
            giveUp(nowNs);
        }
        else if (isOnBoth(feed))
        {
            reset(nowNs);

            return Decision.begin(market.pair(Claim.OWNS, feed.slot().nodeId), "the standby has caught up");
        }

        return null;
    }

    private boolean isOnBoth(final StandbyFeed feed)
    {
        final long last = market.log().lastPosition();

        return quorum.own().ackedPosition >= last && feed.isLevelWith(last);
    }

    private void look(final long lag, final long nowNs)
    {
        if (Long.MAX_VALUE == lag || nowNs - lookNs < 0)
        {
            return;
        }

        final long position = market.log().lastPosition() - lag;
        final long sent = 0 == positionSeen ? 0 : position - positionSeen;
        final boolean isNear = lag <= Math.max(LAG_ENTRIES, sent);
        isClosing = isNear && (quorum.standby().isLevelWith(lastSeen) || ++slowLooks > SLOW_LOOKS_MAX);
        if (isClosing)
        {
            admission.hold(nowNs + Changes.HOLD_NS);
        }
        else if (!isNear && lag >= lagSeen && vainLooks >= SLOW_LOOKS_MAX)
        {
            admission.hold(nowNs + LOOK_NS);
        }

        if (vainLooks < SLOW_LOOKS_MAX) // At the limit, the lag is due to load rather than to a brief stall.
        {
            vainLooks = lag < leastLag ? 0 : vainLooks + 1;
            leastLag = Math.min(leastLag, lag);
        }

        lagSeen = lag;
        positionSeen = position;
        lastSeen = market.log().lastPosition();
        lookNs = nowNs + LOOK_NS;
    }

    private void giveUp(final long nowNs)
    {
        reset(nowNs + RETRY_NS);
        admission.release();
        final StandbyFeed feed = quorum.standby();
        if (null != feed && feed.isReady())
        {
            feed.lose(nextNs); // The standby was up to date, so its catch-up has ended and would miss new entries.
        }
    }
}
