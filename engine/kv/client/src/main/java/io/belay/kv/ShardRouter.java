package io.belay.kv;

import io.belay.client.log.LogAppender;
import io.belay.kv.wire.Holding;
import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.RangeTable;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Knows which shard to ask for a key, and opens a connection to each shard on first use. The routes are only a cache. They begin
 * as the shard map, and are corrected by the range table of any shard that refuses a key.
 */
final class ShardRouter
{
    /** The map is fetched at this interval while a range is moving, and while a shard that is needed has no owner. */
    private static final long MAP_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    final ShardConnection first;
    final List<ShardConnection> shards = new ArrayList<>();
    private final Map<String, ShardConnection> byName = new HashMap<>();
    private final Function<String, ReplicaSelector> selectors;
    private final Function<ReplicaSelector, LogAppender> logs;
    private final long timeoutNs;
    private final ShardDiscovery discovery = new ShardDiscovery(this);
    private RangeMap<String> routes = RangeMap.of(StoreFormat.FIRST_SHARD);
    private ShardMap map;
    private Inspection mapRequest;
    private long mapRequestedNs;
    private boolean isSharded;
    private long routesVersion;
    private long tablesVersion;
    private long observedTimestamp;

    ShardRouter(
        final Function<String, ReplicaSelector> selectors, final Function<ReplicaSelector, LogAppender> logs,
        final long timeoutNs)
    {
        this.selectors = selectors;
        this.logs = logs;
        this.timeoutNs = timeoutNs;
        first = shard(StoreFormat.FIRST_SHARD);
    }

    /** @param name {@link StoreFormat#FIRST_SHARD}, or the market of another shard. */
    ShardConnection shard(final String name)
    {
        ShardConnection shard = byName.get(name);
        if (null == shard)
        {
            final ReplicaSelector replicas = selectors.apply(name);
            if (!shards.isEmpty())
            {
                replicas.inheritNodes(first.replicas);
            }

            shard = new ShardConnection(name, this, replicas, logs.apply(replicas), timeoutNs);
            byName.put(name, shard);
            shards.add(shard);
        }

        return shard;
    }

    /** Returns the shard to which the routes lead a key. */
    ShardConnection shardOf(final byte[] key)
    {
        return shard(routes.value(routes.indexOf(key)));
    }

    /** Returns the first shard, unless only others have an owner. */
    ShardConnection anyAvailable()
    {
        return isSharded ? shards.stream().filter(ShardConnection::hasOwner).findFirst().orElse(first) : first;
    }

    /** Converts a market to the name of its shard in frames and messages. */
    String nameOf(final String market)
    {
        return market.equals(first.market()) ? StoreFormat.FIRST_SHARD : market;
    }

    String marketOf(final String name)
    {
        return name.isEmpty() ? first.market() : name;
    }

    /** Returns whether the client knows that it must route. Until then it sends what a store with one shard expects. */
    boolean isSharded()
    {
        return isSharded;
    }

    RangeMap<String> routes()
    {
        return routes;
    }

    /** Returns a number that changes with the routes. */
    long routesVersion()
    {
        return routesVersion;
    }

    /** Returns a number that changes with the routes and with any cached range table. */
    long tablesVersion()
    {
        return routesVersion + tablesVersion;
    }

    /** Notes that the application has written or read something at a timestamp. */
    void observe(final long timestamp)
    {
        observedTimestamp = Math.max(observedTimestamp, timestamp);
    }

    /** Returns a timestamp at which everything that the application has written or read is visible. */
    long observedTimestamp()
    {
        return observedTimestamp;
    }

    /** Returns the highest timestamp that any shard is known to have reached. */
    long highestTimestamp()
    {
        long highest = observedTimestamp;
        for (int i = 0; i < shards.size(); i++)
        {
            highest = Math.max(highest, shards.get(i).replicas.highestTimestamp());
        }

        return highest;
    }

    /** @param waiter runs within the duty cycle once the routes are corrected; may be null. */
    void onRedirect(final ShardConnection shard, final Runnable waiter)
    {
        isSharded = true;
        shard.ranges.refresh(waiter);
    }

    void onTable(final ShardConnection shard, final RangeTable table, final boolean isNew)
    {
        tablesVersion += isNew ? 1 : 0;
        setRoutes(routes.combine(table.holdings(),
            (route, holding) -> holding.isHeld() ? shard.name : route.equals(shard.name) ? holding.successor() : route));
    }

    /** Adopts the ranges of a map if they have changed. The same ranges may be older than what the shards have reported. */
    void onMap(final ShardMap received)
    {
        if (null == map || received.version() > map.version())
        {
            if (null == map || !received.shardsByRange.equals(map.shardsByRange))
            {
                setRoutes(received.shardsByRange.updateAll(this::nameOf));
            }

            map = received;
        }
    }

    private void setRoutes(final RangeMap<String> newRoutes)
    {
        routesVersion += newRoutes.equals(routes) ? 0 : 1;
        routes = newRoutes;
        isSharded |= routes.size() > 1 || !routes.value(0).isEmpty();
    }

    /** Returns whether a replica has reported that the store is sharded, and the first map has not arrived. */
    boolean isAwaitingMap()
    {
        return isSharded && null == map;
    }

    void doWork(final long nowNs)
    {
        if (null == map)
        {
            discovery.doWork(nowNs);
        }

        isSharded |= first.replicas.isSharded();
        final boolean isChanging = first.replicas.isChanging();
        if (!isSharded && !isChanging && null == map && null == mapRequest && 1 == shards.size())
        {
            return;
        }

        boolean isShardMissing = false;
        for (int i = 0; i < shards.size(); i++)
        {
            final ShardConnection shard = shards.get(i);
            shard.ranges.receive(nowNs);
            isShardMissing |= !shard.hasOwner() && shard.isBusy(nowNs);
        }

        if (null != mapRequest && mapRequest.isDone())
        {
            final ShardMap received = ShardMap.decode(mapRequest.record(), first.market());
            onMap(null == received ? ShardMap.original(first.market()) : received);
            mapRequest = null;
            if (map.copiedKeys() > 0 && !map.pendingMoves().isEmpty())
            {
                prepareFor(map.pendingMoves().get(0), nowNs);
            }
        }
        else if (null == mapRequest && (null == map ? isSharded || isChanging :
            ((isSharded && isShardMissing) || isChanging) && nowNs - mapRequestedNs >= MAP_INTERVAL_NS))
        {
            mapRequestedNs = nowNs;
            mapRequest = new Inspection(first, ReadSubject.MAP, ReadMode.APPLIED);
        }
    }

    /** Connects to the destination of a move while its keys are being copied, so that writes do not wait for that at its end. */
    private void prepareFor(final RangeMove move, final long nowNs)
    {
        final ShardConnection source = shard(nameOf(move.source()));
        final ShardConnection destination = shard(nameOf(move.destination()));
        if (!source.hasOwner())
        {
            return; // The client does not use the shard, or cannot reach it.
        }

        if (null == source.ranges.table())
        {
            source.ranges.refresh(null);
        }
        else if (!destination.hasOwner())
        {
            destination.replicas.probeIfDue(nowNs);
        }
        else if (source.hasLogOpened() && destination.log.lastError().isEmpty())
        {
            destination.log.open(); // This blocks, so readers do not try it, and writers only once.
        }
    }

    /**
     * Returns the shards that, by their cached range tables, hold a part of a range or have held one after a timestamp. Returns
     * null if tables are missing or disagree with the routes, and then fetches them.
     *
     * @param waiter runs within the duty cycle when such a table has arrived; may be null.
     */
    List<ShardConnection> shardsSince(final Range range, final long timestamp, final Runnable waiter)
    {
        if (!isSharded)
        {
            return List.of(first);
        }

        final Search search = new Search(timestamp, waiter);
        final int start = routes.indexOf(range.from);
        for (int i = start; i <= Math.max(start, routes.indexBefore(range.to)); i++)
        {
            search.visit(shard(routes.value(i)), range.within(routes, i), Long.MAX_VALUE);
        }

        return search.isComplete ? List.copyOf(search.found) : null;
    }

    private final class Search
    {
        private final Set<ShardConnection> found = new LinkedHashSet<>();
        private final long timestamp;
        private final Runnable waiter;
        private boolean isComplete = true;

        Search(final long timestamp, final Runnable waiter)
        {
            this.timestamp = timestamp;
            this.waiter = waiter;
        }

        /** @param until when the shard has released the range, or {@link Long#MAX_VALUE} if it should hold it. */
        void visit(final ShardConnection shard, final Range range, final long until)
        {
            final RangeTable table = shard.ranges.table();
            if (null == table ||
                (Long.MAX_VALUE == until && !table.holdings().valuesIn(range.from, range.to).stream().allMatch(Holding::isHeld)))
            {
                isComplete = false;
                shard.ranges.refresh(waiter);

                return;
            }

            found.add(shard);
            final RangeMap<Holding> holdings = table.holdings();
            for (int i = holdings.indexOf(range.from); i <= holdings.indexBefore(range.to); i++)
            {
                final Holding holding = holdings.value(i).at(until);
                if (holding.since() > timestamp && holding.since() < until)
                {
                    visit(shard(holding.predecessor()), range.within(holdings, i), holding.since());
                }
            }
        }
    }
}
