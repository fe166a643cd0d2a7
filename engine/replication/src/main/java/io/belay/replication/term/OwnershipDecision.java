package io.belay.replication.term;

import io.belay.replication.MarketDefinition;
import io.belay.replication.log.Term;
import io.belay.wire.Epoch;

/**
 * The next step for a market: this node either starts a term or follows another node.
 *
 * @param term             the term that this node starts, or null to follow.
 * @param ownerNodeId      the node to follow if there is no term.
 * @param establishedEpoch an epoch from which the term continues, and which is known to be established even if the local journal
 *                         does not record that; or {@link Epoch#NONE}.
 * @param reason           the reason, for status output and events.
 */
record OwnershipDecision(Term term, int ownerNodeId, long establishedEpoch, String reason)
{
    static OwnershipDecision begin(final Term term, final String reason)
    {
        return beginFrom(Epoch.NONE, term, reason);
    }

    static OwnershipDecision beginFrom(final long establishedEpoch, final Term term, final String reason)
    {
        return new OwnershipDecision(term, MarketDefinition.NOBODY, establishedEpoch, reason);
    }

    static OwnershipDecision follow(final int ownerNodeId, final String reason)
    {
        return new OwnershipDecision(null, ownerNodeId, Epoch.NONE, reason);
    }
}
