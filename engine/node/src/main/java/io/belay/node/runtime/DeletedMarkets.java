package io.belay.node.runtime;

import io.belay.journal.internal.markets.MarketList;
import io.belay.replication.MarketDefinition;
import org.agrona.concurrent.NanoClock;

import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects the deleted markets that a node's report names, because its reader may still expect them: those in the configuration,
 * and those that other nodes may not have deleted yet. Thread-safe, and never blocks.
 */
final class DeletedMarkets
{
    private static final long RECENT_NS = 10_000_000_000L;

    private final Queue<Deletion> recent = new ConcurrentLinkedQueue<>();
    private final NanoClock clock;

    private record Deletion(String name, long timeNs)
    {
    }

    DeletedMarkets(final NanoClock clock)
    {
        this.clock = clock;
    }

    void add(final String name)
    {
        expire();
        recent.add(new Deletion(name, clock.nanoTime()));
    }

    Set<String> names(final List<MarketDefinition> configured, final MarketList list)
    {
        expire();

        return Stream.concat(recent.stream().map(Deletion::name),
            configured.stream().filter((market) -> list.isDeleted(market.marketId())).map(MarketDefinition::name))
            .collect(Collectors.toSet());
    }

    private void expire()
    {
        final Iterator<Deletion> oldest = recent.iterator();
        while (oldest.hasNext() && clock.nanoTime() - oldest.next().timeNs >= RECENT_NS)
        {
            oldest.remove();
        }
    }
}
