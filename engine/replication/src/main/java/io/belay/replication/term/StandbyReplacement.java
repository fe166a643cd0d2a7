package io.belay.replication.term;

import io.belay.replication.MarketDefinition;
import io.belay.replication.feed.Quorum;
import io.belay.replication.internal.follower.FollowerReport;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.Term;
import io.belay.sbe.wal.Claim;

/**
 * Chooses another standby for a degraded market whose intended standby does not join. A follower takes its place at once, and a
 * spare after {@code replace.after}. An owner at W=1 already holds the degraded-mode permit, so it needs no other node's consent.
 * The previous standby learns of its replacement when it returns.
 */
final class StandbyReplacement
{
    private static final int PATIENCE_DOUBLINGS_MAX = 6;

    private final MarketOwnership market;
    private final Quorum quorum;
    private final OwnerNode node;
    private final PeerNodes nodes;
    private final StandbySelector selector;
    private boolean isUnavailable;
    private long unavailableSinceNs;
    private long liveSinceNs;
    /** The time that a join may take doubles with each one that is abandoned, so that overload causes no endless changes. */
    private int patienceDoublings;

    StandbyReplacement(
        final MarketOwnership market,
        final Quorum quorum,
        final OwnerNode node,
        final PeerNodes nodes,
        final StandbySelector selector)
    {
        this.market = market;
        this.quorum = quorum;
        this.node = node;
        this.nodes = nodes;
        this.selector = selector;
    }

    void onLive()
    {
        liveSinceNs = node.nanoTime();
        if (2 == market.w())
        {
            patienceDoublings = 0;
            isUnavailable = false;
            selector.reset();
        }
    }

    /**
     * Returns a term with a new standby if the replacement is due, otherwise null. Called periodically while the market is
     * degraded.
     */
    OwnershipDecision check(final long nowNs)
    {
        final int standbyNodeId = market.term.partnerNodeId();
        if (MarketDefinition.NOBODY == standbyNodeId)
        {
            return null;
        }

        final boolean hasRefused = selector.hasRefused(standbyNodeId);
        final FollowerReport follower = selector.bestFollower(standbyNodeId);
        if (!selector.isAvailable(standbyNodeId))
        {
            return onUnavailable(standbyNodeId, follower, nowNs);
        }

        isUnavailable = false;
        if (hasRefused && (null != follower || standbyNodeId != selector.formerReplica()))
        {
            return replace(selector.anyOtherThan(standbyNodeId, selector.formerReplica()), "has refused the market", false);
        }

        final boolean isLate =
            nowNs - liveSinceNs > (2 * node.config().replicaTimeoutNs() + node.massChangeNs()) << patienceDoublings;
        if (null == follower || !isLate || selector.isAssigned(standbyNodeId) ||
            (null != quorum.standby() && follower.position() < quorum.standby().slot().ackedPosition))
        {
            return null;
        }

        patienceDoublings = Math.min(patienceDoublings + 1, PATIENCE_DOUBLINGS_MAX);

        return replace(follower.nodeId(), "has not caught up", false);
    }

    private OwnershipDecision onUnavailable(final int standbyNodeId, final FollowerReport follower, final long nowNs)
    {
        if (null != follower)
        {
            return replace(follower.nodeId(), "is unavailable", nodes.isShuttingDown(standbyNodeId));
        }

        if (!isUnavailable)
        {
            isUnavailable = true;
            unavailableSinceNs = nowNs;
        }

        final long afterNs = market.definition.replaceAfterNs();

        return 0 == afterNs || nowNs - unavailableSinceNs < afterNs ? null :
            replace(selector.anyOtherThan(standbyNodeId, MarketDefinition.NOBODY), "remains unavailable", false);
    }

    private OwnershipDecision replace(final int replacementNodeId, final String why, final boolean isExpected)
    {
        if (MarketDefinition.NOBODY == replacementNodeId)
        {
            return null;
        }

        isUnavailable = false;
        final String reason = "standby " + nodes.name(market.term.partnerNodeId()) + " " + why + ", and is replaced by " +
            nodes.name(replacementNodeId);
        market.reportCondition(reason, isExpected);

        return OwnershipDecision.begin(Term.degraded(Claim.OWNS, replacementNodeId), reason);
    }
}
