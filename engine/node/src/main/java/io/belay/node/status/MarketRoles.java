package io.belay.node.status;

import java.util.ArrayList;
import java.util.List;

import io.belay.journal.EpochChain;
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

    /** Returns whether the placement in effect is not one that the configuration provides for. */
    public boolean differs()
    {
        return !effective.equals(configured) && !isRotation(effective.ownerNodeId(), effective.standbyNodeId(), effective.w());
    }

    /** Like {@link #differs()}, for the placement that a running node's journal records now. Does not allocate. */
    public boolean differs(final EpochChain chain)
    {
        final int newest = chain.newestEstablished() < 0 ? chain.size() - 1 : chain.newestEstablished();

        return !configured.isKeptAs(chain) &&
            !isRotation(chain.ownerNodeId(newest), chain.standbyNodeId(newest), chain.w(newest));
    }

    /** The roles of a market with followers rotate among its members. A term below the minimum W is a step of that. */
    private boolean isRotation(final int ownerNodeId, final int standbyNodeId, final int w)
    {
        return isMember(ownerNodeId) && (w < configured.wMin() || (2 == w && isMember(standbyNodeId)));
    }

    /** Returns whether the market has followers, and a node is its configured owner, standby or follower. Does not allocate. */
    public boolean isMember(final int nodeId)
    {
        for (int i = 0; i < configured.memberNodeIds().size(); i++)
        {
            if (nodeId == configured.memberNodeIds().get(i))
            {
                return true;
            }
        }

        return false;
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
