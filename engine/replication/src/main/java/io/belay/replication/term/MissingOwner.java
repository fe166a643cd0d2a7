package io.belay.replication.term;

import io.belay.journal.CommonPoint;
import io.belay.journal.EpochChain;
import io.belay.replication.MarketDefinition;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.feed.ReplicaWords;
import io.belay.replication.log.MarketShelf;
import io.belay.replication.log.OwnerNode;
import io.belay.sbe.wal.Claim;
import io.belay.wire.Epoch;

/**
 * Recovers a market that has no owner. When a follower stops receiving heartbeats for the market, it notifies the node that
 * created the newest established epoch, and that node starts a new term.
 */
final class MissingOwner
{
    private final PlacedMarket market;
    private final OwnerNode node;
    private final PeerNodes nodes;
    private long heardEpoch = Epoch.NONE;
    private long heardCountSeen;
    private boolean isMissing;
    private long missingSinceNs;
    private int foreignNodeId = MarketDefinition.NOBODY;

    MissingOwner(final PlacedMarket market, final OwnerNode node, final PeerNodes nodes)
    {
        this.market = market;
        this.node = node;
        this.nodes = nodes;
    }

    /**
     * Records an established epoch that another node has reported. The local journal never sees it if this node is not a replica.
     */
    void hear(final long epoch)
    {
        heardEpoch = Math.max(heardEpoch, epoch);
    }

    /**
     * Checks periodically whether the market has been without an owner for too long. That happens if a hand-over fails, if an
     * owner loses the entry that marks its epoch as established, or if two nodes step down for each other. The creator of the
     * newest established epoch is then notified; if that is this node, its next term is returned.
     */
    Decision beat(final long nowNs)
    {
        final MarketShelf.Place place = market.place();
        meetForeign(place.foreignNodeId());
        final long epoch = Math.max(place.newestEstablished(), heardEpoch);
        final long heardCount = place.heardCount();
        final boolean isHeard = heardCount != heardCountSeen && !place.isIdle() && market.isFollowingAnother();
        final boolean isQuiet = !isHeard && Epoch.NONE == place.successor();
        heardCountSeen = heardCount;
        if (isHeard && MarketDefinition.NOBODY == place.foreignNodeId())
        {
            foreignNodeId = MarketDefinition.NOBODY; // Resolved, so report a recurrence.
        }

        if (Epoch.NONE == epoch || !isQuiet || node.disk().isStalled())
        {
            isMissing = false;
        }
        else if (!isMissing)
        {
            isMissing = true;
            missingSinceNs = nowNs;
        }
        else if (nowNs - missingSinceNs > patienceNs())
        {
            isMissing = false;
            final PeerPublisher maker = nodes.publisher(Epoch.nodeId(epoch));
            if (null == maker)
            {
                return onHello(node.id(), epoch, 0);
            }

            maker.hello(market.log().marketId(), epoch, CommonPoint.origin(place.chain()));
        }

        return null;
    }

    /**
     * Returns the timeout, which grows with the number of markets because each heartbeat covers only some of them, in rotation.
     */
    private long patienceNs()
    {
        return 2 * node.config().replicaTimeoutNs() +
            node.marketCount / OwnerLinks.HEARTBEAT_MARKETS_MAX * node.config().heartbeatIntervalNs();
    }

    /**
     * Handles the notice that this node created the newest established epoch. Returns a new term, unless this node follows an
     * owner other than the sender or knows a newer epoch of another node. If the local disk has been replaced, the sender becomes
     * the standby and restores the log.
     */
    Decision onHello(final int fromNodeId, final long epoch, final long originJournalId)
    {
        if (market.isOwner() || Epoch.nodeId(epoch) != node.id())
        {
            return null;
        }

        final EpochChain held = market.place().chain();
        if (CommonPoint.isForeign(CommonPoint.origin(held), originJournalId))
        {
            meetForeign(fromNodeId);

            return null;
        }

        if (held.isEmpty())
        {
            return Decision.begin(
                market.pair(Claim.OWNS, fromNodeId), "the local disk was replaced after this node became the owner");
        }

        final EpochChain chain = market.log().chain();
        final int index = chain.indexOf(epoch);
        final int newest = Math.max(index, chain.newestEstablished()); // The sender may not know the newest epoch.
        if (index < 0 || isFollowingBesides(fromNodeId) || node.id() != Epoch.nodeId(chain.epoch(newest)))
        {
            return null;
        }

        return Decision.beginFrom(chain.epoch(newest),
            market.again(chain.w(newest), chain.standbyNodeId(newest)), "no other node has become the owner");
    }

    /** Reports once that a node's journal belongs to another cluster. On a follower no other component reports this. */
    private void meetForeign(final int nodeId)
    {
        if (MarketDefinition.NOBODY != nodeId && nodeId != foreignNodeId)
        {
            market.report("node " + nodes.name(nodeId) + ": " + ReplicaWords.FOREIGN, null);
            foreignNodeId = nodeId;
        }
    }

    private boolean isFollowingBesides(final int nodeId)
    {
        final MarketShelf.Place place = market.place();

        return market.isFollowingAnother() && !place.isIdle() && nodeId != place.followedNodeId();
    }
}
