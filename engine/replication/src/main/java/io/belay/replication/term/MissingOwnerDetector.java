package io.belay.replication.term;

import io.belay.journal.CommonPoint;
import io.belay.journal.EpochChain;
import io.belay.replication.MarketDefinition;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.feed.ReplicaErrorMessages;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.SharedMarketStates;
import io.belay.sbe.wal.Claim;
import io.belay.wire.Epoch;

/**
 * Recovers a market that has no owner. When a node stops receiving heartbeats for the market, it notifies the node that
 * created the newest established epoch, and that node starts a new term.
 */
final class MissingOwnerDetector
{
    private final MarketOwnership market;
    private final OwnerNode node;
    private final PeerNodes nodes;
    private long newestReportedEpoch = Epoch.NONE;
    private long lastHeartbeatCount;
    private boolean isMissing;
    private long missingSinceNs;
    private int foreignNodeId = MarketDefinition.NOBODY;

    MissingOwnerDetector(final MarketOwnership market, final OwnerNode node, final PeerNodes nodes)
    {
        this.market = market;
        this.node = node;
        this.nodes = nodes;
    }

    /**
     * Records an established epoch that another node has reported. The local journal never sees it if this node is not a replica.
     */
    void onEpochReported(final long epoch)
    {
        newestReportedEpoch = Math.max(newestReportedEpoch, epoch);
    }

    /**
     * Checks periodically whether the market has been without an owner for too long. That happens if a hand-over fails, if an
     * owner loses the entry that marks its epoch as established, or if two nodes step down for each other. The creator of the
     * newest established epoch is then notified; if that is this node, its next term is returned.
     */
    OwnershipDecision check(final long nowNs)
    {
        final SharedMarketStates.SharedState sharedState = market.sharedState();
        reportForeignCluster(sharedState.foreignNodeId());
        final long epoch = newestKnownEpoch();
        final long heartbeatCount = sharedState.heartbeatCount();
        final boolean hasHeartbeat = heartbeatCount != lastHeartbeatCount && !sharedState.isIdle() && market.isFollowingAnother();
        final boolean isOwnerless = !hasHeartbeat && Epoch.NONE == sharedState.successor() && !market.isFenced();
        lastHeartbeatCount = heartbeatCount;
        if (hasHeartbeat && MarketDefinition.NOBODY == sharedState.foreignNodeId())
        {
            foreignNodeId = MarketDefinition.NOBODY; // Resolved, so report a recurrence.
        }

        if (Epoch.NONE == epoch || !isOwnerless || node.disk().isStalled())
        {
            isMissing = false;
        }
        else if (!isMissing)
        {
            isMissing = true;
            missingSinceNs = nowNs;
        }
        else if (nowNs - missingSinceNs > timeoutNs())
        {
            isMissing = false;
            if (sharedState.chain().isEmpty())
            {
                // An emptied node has nothing to resume. It also notifies nobody, because an emptied creator of the epoch would
                // try to restore its log from this node.
                return null;
            }

            final PeerPublisher epochCreator = nodes.publisher(Epoch.nodeId(epoch));
            if (null == epochCreator)
            {
                return onHello(node.id(), epoch, 0);
            }

            epochCreator.hello(market.log().marketId(), epoch, CommonPoint.origin(sharedState.chain()));
        }

        return null;
    }

    /** Returns the newest established epoch that is in the local journal, or that another node has reported. */
    private long newestKnownEpoch()
    {
        final SharedMarketStates.SharedState sharedState = market.sharedState();

        return Math.max(sharedState.newestEstablished(), Math.max(newestReportedEpoch, sharedState.newestReportedEpoch()));
    }

    /**
     * Returns the timeout, which grows with the number of markets because each heartbeat covers only some of them, in rotation.
     */
    private long timeoutNs()
    {
        return 2 * node.config().replicaTimeoutNs() +
            OwnerLinks.rotationNs(node.marketCount, node.config().heartbeatIntervalNs());
    }

    /**
     * Handles the notice that this node created the newest established epoch. Returns a new term, unless this node follows an
     * owner other than the sender or knows a newer epoch of another node. If the local disk has been replaced, the sender becomes
     * the standby and restores the log.
     */
    OwnershipDecision onHello(final int fromNodeId, final long epoch, final long originJournalId)
    {
        if (market.isOwner() || market.isFenced() || Epoch.nodeId(epoch) != node.id())
        {
            return null;
        }

        final EpochChain localChain = market.sharedState().chain();
        if (CommonPoint.isOtherCluster(CommonPoint.origin(localChain), originJournalId))
        {
            reportForeignCluster(fromNodeId);

            return null;
        }

        if (localChain.isEmpty())
        {
            // A sender that lacks a reported epoch is a former standby, and the market may be live on other nodes.
            return epoch < newestKnownEpoch() ? null : OwnershipDecision.begin(
                market.replicatedTerm(Claim.OWNS, fromNodeId), "the local disk was replaced after this node became the owner");
        }

        final EpochChain chain = market.log().chain();
        final int index = chain.indexOf(epoch);
        final int newest = Math.max(index, chain.newestEstablished()); // The sender may not know the newest epoch.
        if (index < 0 || isFollowingOtherThan(fromNodeId) || node.id() != Epoch.nodeId(chain.epoch(newest)))
        {
            return null;
        }

        return OwnershipDecision.beginFrom(chain.epoch(newest),
            market.resumedTerm(chain.w(newest), chain.standbyNodeId(newest)), "no other node has become the owner");
    }

    /** Reports once that a node's journal belongs to another cluster. On a follower no other component reports this. */
    private void reportForeignCluster(final int nodeId)
    {
        if (MarketDefinition.NOBODY != nodeId && nodeId != foreignNodeId)
        {
            market.report("node " + nodes.name(nodeId) + ": " + ReplicaErrorMessages.FOREIGN, null);
            foreignNodeId = nodeId;
        }
    }

    private boolean isFollowingOtherThan(final int nodeId)
    {
        final SharedMarketStates.SharedState sharedState = market.sharedState();

        return market.isFollowingAnother() && !sharedState.isIdle() && nodeId != sharedState.followedNodeId();
    }
}
