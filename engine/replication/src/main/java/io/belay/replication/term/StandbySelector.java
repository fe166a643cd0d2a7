package io.belay.replication.term;

import io.belay.journal.EpochChain;
import io.belay.replication.MarketDefinition;
import io.belay.replication.feed.OwnerLink;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.internal.follower.FollowerReport;
import io.belay.replication.log.OwnerNode;
import org.agrona.collections.IntHashSet;

import java.util.function.IntUnaryOperator;

/**
 * Chooses the node that is to become a market's standby. An automatic choice stays within this node's site. Safety does not
 * depend on the choice, because a node counts only once it has caught up and an established epoch names its journal.
 */
final class StandbySelector
{
    /** A follower catches up on this many entries within milliseconds. */
    private static final long PREFERRED_LAG_MAX = 10_000;

    private final MarketOwnership market;
    private final OwnerNode node;
    private final PeerNodes nodes;
    private final OwnerLinks links;
    /** The nodes that have refused to become the standby, for a reason that lasts at least until they restart. */
    private final IntHashSet refusedNodeIds = new IntHashSet();
    private IntUnaryOperator preference = (nodeId) -> 0;
    private int assignedNodeId = MarketDefinition.NOBODY;

    StandbySelector(final MarketOwnership market, final OwnerNode node, final PeerNodes nodes, final OwnerLinks links)
    {
        this.market = market;
        this.node = node;
        this.nodes = nodes;
        this.links = links;
    }

    /** Returns the report of the most advanced follower that is available, or null if there is none. Does not allocate. */
    FollowerReport bestFollower(final int excludedNodeId)
    {
        FollowerReport best = null;
        for (final FollowerReport report : market.sharedState().followerReports())
        {
            if (excludedNodeId != report.nodeId() && report.isEligible(node.nanoTime()) && isCandidate(report.nodeId()) &&
                (null == best || isBetter(report, best)))
            {
                best = report;
            }
        }

        return best;
    }

    private boolean isBetter(final FollowerReport report, final FollowerReport other)
    {
        final long lead = report.position() - other.position();
        final int order = Math.abs(lead) > PREFERRED_LAG_MAX ? 0 :
            Integer.compare(preference.applyAsInt(report.nodeId()), preference.applyAsInt(other.nodeId()));

        return 0 == order ? lead > 0 : order > 0;
    }

    /** Sets the rank of each node, which decides between followers that are about equally advanced. Higher is better. */
    void prefer(final IntUnaryOperator rankOfNode)
    {
        preference = rankOfNode;
    }

    /** Returns the best follower in place of a node or, if there is none, that node. */
    int followerInPlaceOf(final int nodeId)
    {
        final FollowerReport follower = bestFollower(nodeId);

        return null == follower ? nodeId : follower.nodeId();
    }

    /** Returns the best follower, or else any available node, or else the fallback if that is configured. */
    int anyOtherThan(final int excludedNodeId, final int fallbackNodeId)
    {
        final FollowerReport follower = bestFollower(excludedNodeId);

        return null != follower ? follower.nodeId() :
            links.reachableOtherThan(excludedNodeId, (nodeId) -> !isCandidate(nodeId),
                nodes.isRemoved(fallbackNodeId) ? MarketDefinition.NOBODY : fallbackNodeId);
    }

    /** Returns whether a node is a follower that could become the standby without a noticeable pause. */
    boolean isCaughtUp(final int nodeId)
    {
        final FollowerReport report = market.sharedState().followerReport(nodeId);

        return null != report && report.isCaughtUp(node.nanoTime()) && isAvailable(nodeId);
    }

    boolean isAvailable(final int nodeId)
    {
        final OwnerLink link = links.to(nodeId);

        return null != link && link.isAlive() && !nodes.isShuttingDown(nodeId) && !nodes.isRemoved(nodeId);
    }

    private boolean isCandidate(final int nodeId)
    {
        return isAvailable(nodeId) && nodes.isAtLocalSite(nodeId) && !refusedNodeIds.contains(nodeId);
    }

    /** Returns the other replica of the newest epoch that had two, or else the configured one. */
    int formerReplica()
    {
        final EpochChain chain = market.log().chain();
        int i = chain.size() - 1;
        while (i >= 0 && (2 != chain.w(i) || !chain.isEstablished(i)))
        {
            i--;
        }

        final int ownerNodeId = i < 0 ? market.definition.ownerNodeId() : chain.ownerNodeId(i);
        final int standbyNodeId = i < 0 ? market.definition.standbyNodeId() : chain.standbyNodeId(i);

        return node.id() == ownerNodeId ? standbyNodeId : ownerNodeId;
    }

    /** Records an operator's choice, which is not replaced for being slow or for having another history. */
    void onAssigned(final int nodeId)
    {
        assignedNodeId = nodeId;
        refusedNodeIds.remove(nodeId);
    }

    boolean isAssigned(final int nodeId)
    {
        return nodeId == assignedNodeId;
    }

    void onRefused(final int nodeId, final boolean lacksMarket)
    {
        if (lacksMarket || !isAssigned(nodeId))
        {
            refusedNodeIds.add(nodeId);
        }
    }

    void onAccepted(final int nodeId)
    {
        refusedNodeIds.remove(nodeId);
    }

    /** A node that has been down may return with another configuration or journal, so its refusal is forgotten. */
    boolean hasRefused(final int nodeId)
    {
        for (final IntHashSet.IntIterator i = refusedNodeIds.iterator(); i.hasNext();)
        {
            if (!isAvailable(i.nextValue()))
            {
                i.remove();
            }
        }

        return refusedNodeIds.contains(nodeId);
    }

    /** Called when the market has two replicas again, or another owner. */
    void reset()
    {
        refusedNodeIds.clear();
        assignedNodeId = MarketDefinition.NOBODY;
    }
}
