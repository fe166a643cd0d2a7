package io.belay.node.status;

import java.util.ArrayList;
import java.util.List;

import io.belay.journal.Markets;
import io.belay.replication.MarketDefinition;

/**
 * The placement of one market. The configuration applies only to an empty market. After that, the newest established epoch in the
 * journal takes precedence.
 *
 * @param effective  the placement that is in effect.
 * @param configured the placement in the configuration.
 */
public record MarketRoles(MarketDefinition effective, MarketDefinition configured)
{
    public static List<MarketRoles> of(final List<MarketDefinition> configured, final Markets journal)
    {
        final List<MarketRoles> roles = new ArrayList<>();
        for (final MarketDefinition definition : configured)
        {
            roles.add(new MarketRoles(definition.keptAs(journal.get(definition.marketId())), definition));
        }

        return roles;
    }

    public boolean differs()
    {
        return !effective.equals(configured);
    }

    public boolean isOwner(final int nodeId)
    {
        return effective.ownerNodeId() == nodeId;
    }

    public boolean isStandby(final int nodeId)
    {
        return effective.standbyNodeId() == nodeId;
    }
}
