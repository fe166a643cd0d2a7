package io.belay.replication;

import io.belay.journal.EpochChain;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.replica.ReplicaMarket;
import io.belay.replication.replica.ReplicaState;
import io.belay.wire.Epoch;

/**
 * What can be seen of one market at a replica. For the journal agent's thread.
 */
public final class ReplicaView
{
    /** Of so many markets at most an owner speaks in one heartbeat, in turn. */
    public static final int HEARTBEAT_MARKETS_MAX = OwnerLinks.HEARTBEAT_MARKETS_MAX;

    private final ReplicaMarket market;

    ReplicaView(final ReplicaMarket market)
    {
        this.market = market;
    }

    public long marketId()
    {
        return market.marketId;
    }

    /** 0 no session, 1 opened, 2 matched, 3 broken, 4 when it holds another history than the owner. */
    public int stateCode()
    {
        final boolean isBesideForeign =
            ReplicaState.MATCHED != market.state() && MarketDefinition.NOBODY != market.place.foreignNodeId();

        return isBesideForeign || Epoch.NONE != market.place.successor() ? 4 : switch (market.state())
        {
            case IDLE -> 0;
            case OPENED -> 1;
            case MATCHED -> 2;
            case BROKEN -> 3;
        };
    }

    /** Whether this node owns the market, or is about to. */
    public boolean isOwned()
    {
        return market.place.isOwned();
    }

    /** The epochs of the local journal. The caller must not modify them. */
    public EpochChain chain()
    {
        return market.place.chain();
    }

    /** The node whose entries are taken. */
    public int ownerNodeId()
    {
        return market.ownerNodeId;
    }

    /** Whether the market is taken from another node than this one. */
    public boolean isFollowing(final int nodeId)
    {
        return nodeId != market.ownerNodeId && ReplicaState.MATCHED == market.state();
    }

    /**
     * Whether the owner that is followed has committed frames that are not here, or feeds this node nothing: it is
     * being caught up, or cannot be.
     */
    public boolean isBehind()
    {
        return market.isBehind();
    }

    /** Of the session followed; when no owner has come yet, that of the last entry, 0 when there is none. */
    public long epoch()
    {
        return Epoch.NONE == market.sessionEpoch ? market.durableEpoch : market.sessionEpoch;
    }

    /**
     * How often the node whose entries are taken has spoken of this market: it does so again and again while it feeds
     * this node, though not of each market in each of its heartbeats.
     */
    public long heardCount()
    {
        return market.place.heardCount();
    }

    public long durablePosition()
    {
        return market.place.durablePosition();
    }

    public long durableTxid()
    {
        return market.place.durableTxid();
    }

    /** The highest one known here to be committed. */
    public long committedTxid()
    {
        return market.committedTxid();
    }
}
