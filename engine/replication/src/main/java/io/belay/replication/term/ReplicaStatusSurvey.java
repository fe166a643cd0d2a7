package io.belay.replication.term;

import io.belay.journal.EpochChain;
import io.belay.replication.MarketDefinition;
import io.belay.replication.log.OwnerNode;
import io.belay.sbe.wal.Alone;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Collects the replica status of all other nodes before a forced promotion. A former replica may still have entries that both
 * current replicas have lost.
 */
final class ReplicaStatusSurvey
{
    private static final long RESPONSE_TIMEOUT_NS = 500_000_000L;
    private static final long RETRY_NS = 50_000_000L;

    private final MarketOwnership market;
    private final int selfNodeId;
    private final PeerNodes nodes;
    private final long requestId;
    private final int[] otherNodeIds;
    private final Int2ObjectHashMap<PeerReplicaStatus> responses = new Int2ObjectHashMap<>();
    private long deadlineNs;
    private long nextRequestNs;

    ReplicaStatusSurvey(final MarketOwnership market, final OwnerNode node, final PeerNodes nodes)
    {
        this.market = market;
        this.nodes = nodes;
        selfNodeId = node.id();
        requestId = node.nextSession();
        otherNodeIds = nodes.otherNodeIds();
        nextRequestNs = node.nanoTime();
        deadlineNs = nextRequestNs + RESPONSE_TIMEOUT_NS;
    }

    /** Returns whether all nodes have responded or the timeout has expired. Until then, sends and repeats the requests. */
    boolean isComplete(final long nowNs)
    {
        final boolean isComplete = responses.size() == otherNodeIds.length || nowNs - deadlineNs >= 0;
        if (!isComplete && nowNs - nextRequestNs >= 0)
        {
            nextRequestNs = nowNs + RETRY_NS;
            nodes.requestStatusFromPeers(requestId, market.log().marketId(), MarketDefinition.NOBODY);
        }

        return isComplete;
    }

    /** Postpones the timeout for long enough to repeat the requests. */
    void extend(final long nowNs)
    {
        deadlineNs = nowNs + Math.max(deadlineNs - nowNs, RETRY_NS);
    }

    void onResponse(final long respondedId, final PeerReplicaStatus peerReplicaStatus)
    {
        if (respondedId == requestId)
        {
            responses.put(peerReplicaStatus.nodeId(), peerReplicaStatus);
        }
    }

    /** Returns the status of another node, or null if it has not responded. */
    PeerReplicaStatus statusOf(final int nodeId)
    {
        return responses.get(nodeId);
    }

    /** Returns the status of the node that is furthest ahead, or null if no node is ahead of this one. */
    PeerReplicaStatus furthestAhead()
    {
        PeerReplicaStatus furthestAhead = localStatus();
        for (final PeerReplicaStatus peerReplicaStatus : responses.values())
        {
            furthestAhead = peerReplicaStatus.isAheadOf(furthestAhead) ? peerReplicaStatus : furthestAhead;
        }

        return selfNodeId == furthestAhead.nodeId() ? null : furthestAhead;
    }

    /**
     * Returns a responding replica of the current term that can continue the market without loss, or {@link
     * MarketDefinition#NOBODY}. Applies only to a node that has a follower's copy, and knows of no newer history.
     */
    int replicaThatCanContinue()
    {
        final EpochChain chain = market.sharedState().chain();
        final int newest = chain.newestEstablished();
        if (!market.definition.hasFollowers() || newest < 0 || market.isFenced())
        {
            return MarketDefinition.NOBODY;
        }

        final int ownerNodeId = chain.ownerNodeId(newest);
        final int standbyNodeId = 2 == chain.w(newest) ? chain.standbyNodeId(newest) : MarketDefinition.NOBODY;
        if (selfNodeId == ownerNodeId || selfNodeId == standbyNodeId)
        {
            return MarketDefinition.NOBODY;
        }

        return hasLocalEntries(ownerNodeId) ? ownerNodeId :
            Alone.OWNER != chain.alone(newest) && hasLocalEntries(standbyNodeId) ? standbyNodeId : MarketDefinition.NOBODY;
    }

    private boolean hasLocalEntries(final int nodeId)
    {
        final PeerReplicaStatus status = responses.get(nodeId);
        return null != status && !localStatus().isAheadOf(status);
    }

    private PeerReplicaStatus localStatus()
    {
        return PeerReplicaStatus.of(selfNodeId, market.sharedState());
    }

    /** Describes each node's status for the operator. */
    @Override
    public String toString()
    {
        final StringBuilder text = new StringBuilder("this node has ").append(localStatus());
        for (final int nodeId : otherNodeIds)
        {
            final PeerReplicaStatus peerReplicaStatus = responses.get(nodeId);
            text.append(", '").append(nodes.name(nodeId)).append("' ")
                .append(null == peerReplicaStatus ? "does not respond" : peerReplicaStatus);
        }

        return text.toString();
    }
}
