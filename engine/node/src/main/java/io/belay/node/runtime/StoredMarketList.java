package io.belay.node.runtime;

import io.belay.journal.internal.markets.MarketList;
import io.belay.journal.internal.markets.MarketListFile;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.node.NodeConfig;
import io.belay.replication.MarketDefinition;
import io.belay.replication.internal.placement.RecordedPlacement;

import java.util.List;
import java.util.Map;

/**
 * A node's market list and its file, and the markets that result from them and a configuration.
 *
 * @param lastDeletedIds the last deletions before the node's start, of which the coordinators may not have heard.
 */
record StoredMarketList(MarketListFile file, MarketList list, List<Long> lastDeletedIds)
{
    /** Returns the names of the configured and the created markets by their ids, without the deleted ones. */
    Map<Long, String> names(final NodeConfig config)
    {
        return list.hostedNames(config.markets().stream().map(MarketDefinition::name).toList());
    }

    /** Returns the definition that a market starts with. Throws {@link ConfigException} if the settings give it no policy. */
    MarketDefinition definitionOf(final NodeConfig config, final String name)
    {
        final MarketDefinition configured = config.marketSettings().definitionOf(name);
        final MarketRecord listed = list.get(configured.marketId());
        if (null != listed && MarketDefinition.NOBODY == listed.standbyNodeId() && config.markets().contains(configured))
        {
            return configured; // A node whose settings lack this market must not take its standby and policy away.
        }

        return RecordedPlacement.of(configured, listed,
            (nodeId) -> config.nodes().values().stream().anyMatch((node) -> nodeId == node.id()));
    }
}
