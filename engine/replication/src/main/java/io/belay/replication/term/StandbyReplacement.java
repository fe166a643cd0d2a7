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
    private final PlacedMarket market;
    private final OwnerLinks links;
    private final PeerNodes nodes;
    private boolean isAway;
    private long awaySinceNs;

    StandbyReplacement(final PlacedMarket market, final OwnerLinks links, final PeerNodes nodes)
    {
        this.market = market;
        this.links = links;
        this.nodes = nodes;
    }

    /**
     * Returns a term with a new standby if the replacement is due, otherwise null. Called periodically while the market is
     * degraded.
     */
    Decision look(final long nowNs)
    {
        final int gone = market.term.partnerNodeId();
        final OwnerLink link = links.to(gone);
        if (MarketDefinition.NOBODY == gone || null == link || (link.isAlive() && !nodes.isLeaving(gone)))
        {
            isAway = false;

            return null;
        }

        if (!isAway)
        {
            isAway = true;
            awaySinceNs = nowNs;
        }

        final long afterNs = market.definition.replaceAfterNs();
        final int next = 0 == afterNs || nowNs - awaySinceNs < afterNs ?
            MarketDefinition.NOBODY : links.reachableBeside(gone, nodes::isLeaving, MarketDefinition.NOBODY);
        if (MarketDefinition.NOBODY == next)
        {
            return null;
        }

        isAway = false;
        final String why = "standby " + nodes.name(gone) + " remains unavailable, and is replaced by " + nodes.name(next);
        market.report(why, null);

        return Decision.begin(Term.solo(Claim.OWNS, next), why);
    }
}
