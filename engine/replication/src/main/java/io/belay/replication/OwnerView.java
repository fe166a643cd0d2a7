package io.belay.replication;

import io.belay.clock.TimeBuckets;
import io.belay.journal.EpochChain;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.internal.follower.FollowerReport;
import io.belay.replication.log.OwnerState;
import io.belay.replication.term.OwnerMarket;
import io.belay.replication.term.SpareCheck;
import io.belay.wire.Epoch;

/**
 * A read-only view of the owner-side state of one market. Must be used on the owner agent's thread.
 */
public final class OwnerView
{
    private final OwnerMarket market;
    private final OwnerLinks links;

    OwnerView(final OwnerMarket market, final OwnerLinks links)
    {
        this.market = market;
        this.links = links;
    }

    public long marketId()
    {
        return market.log().marketId();
    }

    /** Returns whether this node owns the market or is becoming its owner. */
    public boolean isOwner()
    {
        return market.isOwner();
    }

    public int w()
    {
        return market.w();
    }

    /** Returns the market's owner, as far as this node knows. */
    public int ownerNodeId()
    {
        return market.ownerNodeId();
    }

    /** Returns the check of whether this node is a spare for the market. The check sends requests only while it is polled. */
    public SpareCheck spareCheck()
    {
        return market.spare;
    }

    /**
     * Returns the epoch chain to report with {@link #state}. An active owner reports its own chain, because it learns that its
     * epoch is established before its journal does.
     */
    public EpochChain chain()
    {
        return switch (state())
        {
            case LIVE, REPAIRING, PASSING -> market.log().chain();
            case FOLLOWING, OPENING_OWN, OPENING_STANDBY, ESTABLISHING -> market.sharedState().chain();
        };
    }

    /** Returns the node that created the newest established epoch, or 0 if there is none. */
    public int establishedNodeId()
    {
        final EpochChain chain = market.sharedState().chain();
        final int newest = chain.newestEstablished();

        return newest < 0 ? MarketDefinition.NOBODY : Epoch.nodeId(chain.epoch(newest));
    }

    /** Returns the state of the term. A term below the market's minimum W accepts no appends, and so is {@code REPAIRING}. */
    public OwnerState state()
    {
        return market.reportedState();
    }

    public long epoch()
    {
        return market.epoch();
    }

    /** Returns the position of the last entry written. */
    public long position()
    {
        return market.log().lastPosition();
    }

    /** Returns the txid of the last frame written. */
    public long txid()
    {
        return market.log().lastTxid();
    }

    /** Returns the highest txid that is fsynced at W replicas. */
    public long committedTxid()
    {
        return market.log().committedTxid();
    }

    /** Returns the position that the local journal has acknowledged in this term. */
    public long localPosition()
    {
        return market.quorum.local().ackedPosition;
    }

    /** Returns the position that the standby has acknowledged in its current session. */
    public long standbyPosition()
    {
        return null == market.quorum.standby() ? 0 : market.quorum.standby().slot().ackedPosition;
    }

    /** Returns the payload bytes of the frames that the local journal has not acknowledged. */
    public long localLagBytes()
    {
        return market.clients.outcomes.pending().bytesAfter(market.quorum.local().ackedPosition);
    }

    /** Returns the age of the oldest entry that the local journal has not acknowledged, or 0 if there is none. */
    public long localLagNs(final long nowNs)
    {
        return market.clients.outcomes.pending().ageAfterNs(market.quorum.local().ackedPosition, nowNs);
    }

    /** Returns the payload bytes of this term's frames that the standby has not acknowledged, or 0 if there is no standby. */
    public long standbyLagBytes()
    {
        return hasStandby() ? market.clients.outcomes.pending().bytesAfter(standbyPosition()) : 0;
    }

    /**
     * Returns the age of this term's oldest entry that the standby has not acknowledged, or 0 if there is none. The age keeps
     * growing while the standby is unavailable, because the entries remain pending.
     */
    public long standbyLagNs(final long nowNs)
    {
        return hasStandby() ? market.clients.outcomes.pending().ageAfterNs(standbyPosition(), nowNs) : 0;
    }

    /** Returns whether a slow standby delays the market's appends, or keeps it degraded. Call this several times a second. */
    public boolean pollSlowStandby(final long nowNs)
    {
        return market.pollSlowStandby(standbyLagNs(nowNs) - localLagNs(nowNs), nowNs);
    }

    private boolean hasStandby()
    {
        return market.isOwner() && MarketDefinition.NOBODY != market.standbyNodeId();
    }

    /** Returns the number of appends written to the log since the node started. */
    public long appendCount()
    {
        return market.clients.outcomes.appendCount();
    }

    /** Returns the number of DURABLE outcomes since the node started. */
    public long durableCount()
    {
        return market.clients.outcomes.durableCount();
    }

    /** Returns the number of early acknowledgements sent to clients since the node started. */
    public long earlyAckCount()
    {
        return market.clients.outcomes.earlyAcks().count();
    }

    /** Returns the number of UNKNOWN outcomes since the node started. */
    public long unknownCount()
    {
        return market.clients.outcomes.unknownCount();
    }

    /**
     * Returns the histogram of latencies from an append's arrival to its DURABLE outcome. The caller that publishes the histogram
     * resets it.
     */
    public TimeBuckets outcomeTimes()
    {
        return market.clients.outcomes.outcomeTimes();
    }

    /** Returns why the market is not live, or an empty string if no problem is known. */
    public String problem()
    {
        return market.problem();
    }

    /** Returns the reports of the market's other members, including its standby. The caller must not modify the array. */
    public FollowerReport[] followerReports()
    {
        return market.sharedState().followerReports();
    }

    /** Returns whether another node responds to this node's heartbeats. */
    public boolean isReachable(final int nodeId)
    {
        return null != links.to(nodeId) && links.to(nodeId).isAlive();
    }

    /** Returns whether another node is reachable, but has no market with followers, as with a release before 0.4.0. */
    public boolean lacksFollowers(final int nodeId)
    {
        return null != links.to(nodeId) && links.to(nodeId).lacksFollowers();
    }

    /** Returns whether another node has announced its shutdown. */
    public boolean hasAnnouncedStop(final int nodeId)
    {
        return null != links.to(nodeId) && links.hasAnnouncedStop(nodeId);
    }

    /** Returns the standby or the node that is catching up to become it, or 0 if there is none or another node is the owner. */
    public int partnerNodeId()
    {
        return market.sharedState().replicaNodeId();
    }

    /** Returns the position up to which all entries are committed, or 0 unless this node's term has committed any. */
    public long committedPosition()
    {
        return market.sharedState().watermarks().committedPosition();
    }
}
