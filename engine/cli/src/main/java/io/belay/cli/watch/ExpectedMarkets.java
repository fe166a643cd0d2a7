package io.belay.cli.watch;

import io.belay.journal.internal.markets.MarketListFile;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.node.NodeStatus;
import io.belay.support.internal.log.Loggers;
import io.belay.wire.MarketId;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The markets of {@code belay.markets}, corrected by the market lists of this machine's nodes. Its memory does not grow with the
 * deleted markets. Not thread-safe.
 */
final class ExpectedMarkets
{
    private final Set<String> configured = new TreeSet<>();
    private final Map<Long, String> configuredById = new HashMap<>();
    private final Set<String> deleted = new TreeSet<>();
    private final Set<Long> created = new HashSet<>();
    private final Map<Path, MarketListFile> files = new HashMap<>();

    ExpectedMarkets(final List<String> names)
    {
        configured.addAll(names);
        names.stream().filter(MarketId::isName).forEach((name) -> configuredById.put(MarketId.of(name), name));
    }

    /** Reads what a running or stopped node has added to its list. If that fails, its deleted markets remain expected. */
    void poll(final Path nodeDirectory)
    {
        try
        {
            files.computeIfAbsent(nodeDirectory, MarketListFile::new).poll(this::onRecord);
        }
        catch (final IOException ex)
        {
            Loggers.debugHandler(ExpectedMarkets.class).onError(ex);
        }
    }

    private void onRecord(final MarketRecord listed)
    {
        if (listed.isDeleted())
        {
            created.remove(listed.marketId());
            Optional.ofNullable(configuredById.get(listed.marketId())).ifPresent(this::onDeleted);
        }
        else if (listed.hasPlacement())
        {
            created.add(listed.marketId());
        }
    }

    void onDeleted(final String name)
    {
        if (configured.remove(name))
        {
            deleted.add(name);
        }
    }

    /** Returns the configured markets that have not been deleted. */
    Set<String> configured()
    {
        return configured;
    }

    /** Returns the configured markets that have been deleted. */
    Set<String> deleted()
    {
        return deleted;
    }

    /**
     * Returns whether a running node's row makes a market expected. That of a created market's spare does not while the owner
     * responds, because the owner's last scrape may precede the creation, or follow the deletion.
     */
    boolean isExpected(final NodeStatus.Market row)
    {
        return !deleted.contains(row.name()) && !(row.isConfirmedSpare() && created.contains(row.id()));
    }
}
