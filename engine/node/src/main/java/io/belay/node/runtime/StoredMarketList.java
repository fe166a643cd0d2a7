package io.belay.node.runtime;

import io.belay.journal.internal.markets.MarketList;
import io.belay.journal.internal.markets.MarketListFile;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.node.NodeConfig;
import io.belay.node.NodeFailure;
import io.belay.node.NodeRefusedException;
import io.belay.replication.MarketDefinition;
import io.belay.replication.RecordedPlacement;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A node's market list and its file, and the markets that result from them and a configuration.
 *
 * @param lastDeletedIds the last deletions before the node's start, of which the coordinators may not have heard.
 */
public record StoredMarketList(MarketListFile file, MarketList list, List<Long> lastDeletedIds)
{
    private static final int LAST_DELETED_MAX = 1024;

    /** Reads the list before the journal is opened, which skips the deleted markets. */
    public static StoredMarketList open(final Path directory)
    {
        final MarketListFile file = new MarketListFile(directory);
        final MarketList list = new MarketList();
        final Deque<Long> deleted = new ArrayDeque<>();
        read(file, (each) ->
        {
            if (list.merge(each) && each.isDeleted() && deleted.add(each.marketId()) && deleted.size() > LAST_DELETED_MAX)
            {
                deleted.remove();
            }
        });

        return new StoredMarketList(file, list, List.copyOf(deleted));
    }

    /** Reads what the previous process has stored until it released the journal's lock. */
    public void onJournalLocked()
    {
        read(file, list::merge);
    }

    private static void read(final MarketListFile file, final Consumer<MarketRecord> consumer)
    {
        try
        {
            file.poll(consumer);
            file.sync();
        }
        catch (final IOException ex)
        {
            throw new NodeRefusedException(NodeFailure.Kind.NOT_USABLE, "the market list cannot be read: " + ex.getMessage(), ex);
        }
    }

    /** Returns the names of the configured and the created markets by their ids, without the deleted ones. */
    Map<Long, String> names(final NodeConfig config)
    {
        return list.hostedNames(config.markets().stream().map(MarketDefinition::name).toList());
    }

    /** Returns the configured markets that have been neither created by a command nor deleted. */
    public List<MarketDefinition> onlyConfigured(final NodeConfig config)
    {
        return config.markets().stream().filter((market) ->
        {
            final MarketRecord known = list.get(market.marketId());

            return null == known || !(known.isDeleted() || known.hasPlacement());
        }).toList();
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
