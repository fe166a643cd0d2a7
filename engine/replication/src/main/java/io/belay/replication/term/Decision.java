package io.belay.replication.term;

import io.belay.replication.MarketDefinition;
import io.belay.replication.log.Term;
import io.belay.wire.Epoch;

/**
 * The next step for a market: this node either starts a term or follows another node.
 *
 * @param term        the term that this node starts, or null to follow.
 * @param ownerNodeId the node to follow if there is no term.
 * @param basis       an epoch from which the term continues, and which is known to be established even if the local journal does
 *                    not record that; or {@link Epoch#NONE}.
 * @param why         the reason, for status output and events.
 */
record Decision(Term term, int ownerNodeId, long basis, String why)
{
    static Decision begin(final Term term, final String why)
    {
        return beginFrom(Epoch.NONE, term, why);
    }

    static Decision beginFrom(final long basis, final Term term, final String why)
    {
        return new Decision(term, MarketDefinition.NOBODY, basis, why);
    }

    static Decision follow(final int ownerNodeId, final String why)
    {
        return new Decision(null, ownerNodeId, Epoch.NONE, why);
    }
}
