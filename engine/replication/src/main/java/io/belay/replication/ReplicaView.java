package io.belay.replication;

import io.belay.journal.EpochChain;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.internal.follower.FollowerProgress;
import io.belay.replication.replica.ReplicaMarket;
import io.belay.replication.replica.ReplicaState;
import io.belay.wire.Epoch;

/**
 * A read-only view of the replica-side state of one market. Must be used on the journal agent's thread.
 */
public final class ReplicaView
{
    /** Maximum number of markets in one heartbeat. An owner with more markets covers them round-robin. */
    public static final int HEARTBEAT_MARKETS_MAX = OwnerLinks.HEARTBEAT_MARKETS_MAX;

    private final ReplicaMarket market;

    ReplicaView(final ReplicaMarket market)
    {
        this.market = market;
    }

    /** See {@link OwnerLinks#rotationNs}. */
    public static long rotationNs(final int marketCount, final long heartbeatIntervalNs)
    {
        return OwnerLinks.rotationNs(marketCount, heartbeatIntervalNs);
    }

    public long marketId()
    {
        return market.marketId;
    }

    /**
     * Returns the state for status counters: 0 no session, 1 opened, 2 matched, 3 broken, 4 the log has diverged from the owner's
     * or belongs to another cluster.
     */
    public int stateCode()
    {
        final boolean hasForeignOwner =
            ReplicaState.MATCHED != market.state() && MarketDefinition.NOBODY != market.sharedState.foreignNodeId();

        final boolean hasFencedEntries = ReplicaState.MATCHED != market.state() && market.sharedState.hasFencedEntries();
        return hasForeignOwner || hasFencedEntries || Epoch.NONE != market.sharedState.successor() ? 4 : switch (market.state())
        {
            case IDLE -> 0;
            case OPENED -> 1;
            case MATCHED -> 2;
            case BROKEN -> 3;
        };
    }

    /** Returns whether this node owns the market or is becoming its owner. */
    public boolean isOwned()
    {
        return market.sharedState.isOwned();
    }

    /** Returns the epoch chain of the local journal. The caller must not modify it. */
    public EpochChain chain()
    {
        return market.sharedState.chain();
    }

    /** Returns the owner whose entries this replica accepts. */
    public int ownerNodeId()
    {
        return market.ownerNodeId;
    }

    /** Returns whether this replica has a matched session with an owner other than the given node. */
    public boolean isFollowing(final int nodeId)
    {
        return nodeId != market.ownerNodeId && ReplicaState.MATCHED == market.state();
    }

    /**
     * Returns whether the owner has committed frames that this replica lacks, or is not streaming to it. The replica is then
     * catching up, or is unable to.
     */
    public boolean isBehind()
    {
        return market.isBehind();
    }

    /**
     * Returns the epoch of the current session. Before the first session, returns the epoch of the last entry, or 0 if the log is
     * empty.
     */
    public long epoch()
    {
        return Epoch.NONE == market.sessionEpoch ? market.durableEpoch : market.sessionEpoch;
    }

    /**
     * Returns the number of the owner's heartbeats that have covered this market. The count keeps increasing while the owner
     * replicates to this node, although not every heartbeat covers every market.
     */
    public long heartbeatCount()
    {
        return market.sharedState.heartbeatCount();
    }

    public long durablePosition()
    {
        return market.sharedState.durablePosition();
    }

    public long durableTxid()
    {
        return market.sharedState.durableTxid();
    }

    /** Returns the highest txid that this replica knows to be committed. */
    public long committedTxid()
    {
        return market.committedTxid();
    }

    /** Returns this node's progress as a follower. The result is thread-safe. */
    public FollowerProgress followerProgress()
    {
        return market.sharedState.followerProgress();
    }
}
