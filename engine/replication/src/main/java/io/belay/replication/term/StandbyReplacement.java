package io.belay.replication.term;

import io.belay.replication.MarketDefinition;
import io.belay.replication.feed.OwnerLink;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.log.Term;
import io.belay.sbe.wal.Claim;

/**
 * Chooses another standby for a degraded market whose previous standby stays unavailable. An owner at W=1 already holds the
 * degraded-mode permit, so it needs no other node's consent. The previous standby learns of its replacement when it returns.
 */
final class StandbyReplacement
{
    private final MarketOwnership market;
    private final OwnerLinks links;
    private final PeerNodes nodes;
    private boolean isUnavailable;
    private long unavailableSinceNs;

    StandbyReplacement(final MarketOwnership market, final OwnerLinks links, final PeerNodes nodes)
    {
        this.market = market;
        this.links = links;
        this.nodes = nodes;
    }

    /**
     * Returns a term with a new standby if the replacement is due, otherwise null. Called periodically while the market is
     * degraded.
     */
    OwnershipDecision check(final long nowNs)
    {
        final int standbyNodeId = market.term.partnerNodeId();
        final OwnerLink link = links.to(standbyNodeId);
        if (MarketDefinition.NOBODY == standbyNodeId || null == link || (link.isAlive() && !nodes.isShuttingDown(standbyNodeId)))
        {
            isUnavailable = false;

            return null;
        }

        if (!isUnavailable)
        {
            isUnavailable = true;
            unavailableSinceNs = nowNs;
        }

        final long afterNs = market.definition.replaceAfterNs();
        final int replacementNodeId = 0 == afterNs || nowNs - unavailableSinceNs < afterNs ?
            MarketDefinition.NOBODY : links.reachableOtherThan(standbyNodeId, nodes::isShuttingDown, MarketDefinition.NOBODY);
        if (MarketDefinition.NOBODY == replacementNodeId)
        {
            return null;
        }

        isUnavailable = false;
        final String reason = "standby " + nodes.name(standbyNodeId) + " remains unavailable, and is replaced by " +
            nodes.name(replacementNodeId);
        market.report(reason, null);

        return OwnershipDecision.begin(Term.degraded(Claim.OWNS, replacementNodeId), reason);
    }
}
