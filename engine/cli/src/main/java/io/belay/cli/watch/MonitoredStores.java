package io.belay.cli.watch;

import io.belay.kv.ReplicaStatistics;
import io.belay.kv.ShardMap;
import io.belay.kv.StoreSurvey;
import io.belay.kv.wire.StoreStreams;
import io.belay.node.Settings;
import io.belay.support.lock.LivenessLocks;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The replicas of key-value stores beside this machine's nodes. Each node is expected to have a replica of every shard of each
 * configured store, unless it reports that it does not store that shard. Other stores are discovered at the node's media driver,
 * and are remembered, because a restart of the driver erases its record of them. Thread-safe.
 */
public final class MonitoredStores implements AutoCloseable
{
    private static final LivenessLocks LOCKS = new LivenessLocks();

    /** The markets of the configured stores. */
    private final Map<String, List<String>> configured = new TreeMap<>();
    /** The markets and the map that each store has reported last. They outlast its process. */
    private final Map<String, List<String>> lastMarkets = new HashMap<>();
    private final Map<String, ShardMap> lastMaps = new HashMap<>();
    private final boolean hasClusterConfiguration;
    private final System.Logger warnings;
    /** The names of the stores, by node. */
    private final Map<String, Set<String>> expected = new HashMap<>();
    private final Map<Location, StorePoller> pollers = new HashMap<>();

    /**
     * The result of asking all replicas once.
     *
     * @param stores the stores, sorted by name, including configured ones on a machine without a node.
     */
    public record Sample(List<StoreReport> stores)
    {
        /** The sample of a machine without stores. */
        public static final Sample NONE = new Sample(List.of());
    }

    private record Location(Path driver, String store)
    {
    }

    /** @param warnings receives the reasons why a running replica cannot be asked, from any thread. */
    public MonitoredStores(final Settings settings, final System.Logger warnings)
    {
        this.warnings = warnings;
        settings.between("belay.kv.", ".markets").forEach((store) -> configured.put(
            store, List.of(settings.text("belay.kv." + store + ".markets", "").strip().split("\\s*,\\s*", -1))));
        hasClusterConfiguration = !settings.between("belay.node.", ".id").isEmpty();
    }

    /** Asks all running replicas at the same time, and waits for at most three seconds. */
    public synchronized Sample sample(final List<MonitoredNodes.NodeSample> nodes)
    {
        final Map<Location, List<String>> running = new HashMap<>();
        final Map<String, Map<String, StoreSurvey>> byStore = new TreeMap<>();
        configured.keySet().forEach((store) -> byStore.put(store, new TreeMap<>()));
        for (final MonitoredNodes.NodeSample node : nodes)
        {
            final Set<String> stores = expected.computeIfAbsent(node.name(), (name) -> new TreeSet<>(configured.keySet()));
            if (null != node.status())
            {
                discover(Path.of(node.status().aeronDirectory()), node.name(), stores, running);
            }

            stores.forEach((store) -> byStore.computeIfAbsent(store, (name) -> new TreeMap<>())
                .put(node.name(), StorePoller.NO_RESPONSE));
        }

        running.keySet().forEach((location) -> pollers
            .computeIfAbsent(location, (key) -> new StorePoller(key.driver, key.store, warnings)).request());
        running.forEach((location, names) ->
        {
            final StoreSurvey survey = pollers.get(location).awaitSurvey();
            names.forEach((node) -> byStore.get(location.store).put(node, survey));
        });

        return new Sample(byStore.entrySet().stream().map((store) -> report(store.getKey(), store.getValue())).toList());
    }

    /** @param surveys for each node that should serve the store, the survey at its media driver. */
    private StoreReport report(final String store, final Map<String, StoreSurvey> surveys)
    {
        final List<String> reported =
            surveys.values().stream().flatMap((survey) -> survey.replicas().keySet().stream()).distinct().toList();
        if (!reported.isEmpty())
        {
            lastMarkets.put(store, reported);
        }

        final List<String> markets = lastMarkets.getOrDefault(store, configured.getOrDefault(store, List.of("")));
        final List<StoreReport.Shard> shards = new ArrayList<>();
        for (final String market : markets)
        {
            final Map<String, ReplicaStatistics> responses = new TreeMap<>();
            surveys.forEach((node, survey) -> responses.put(node, survey.replicas().getOrDefault(market, Map.of()).get(node)));
            shards.add(StoreReport.Shard.of(store, 1 == markets.size() ? "" : market, responses));
        }

        final Optional<ShardMap> map = surveys.values().stream().map(StoreSurvey::map).filter(Objects::nonNull)
            .max(Comparator.comparingLong(ShardMap::version));
        map.ifPresent((read) -> lastMaps.put(store, read));

        return new StoreReport(store, shards, lastMaps.get(store), map.isPresent() && shards.get(0).hasOwner());
    }

    /** Adds the node's registered replicas to {@code stores}, and those whose process exists to {@code running}. */
    private void discover(
        final Path driver, final String node, final Set<String> stores, final Map<Location, List<String>> running)
    {
        StoreStreams.replicasAt(driver).forEach((store, nodes) ->
        {
            if (!nodes.contains(node))
            {
                return;
            }

            if (mayBeRunning(StoreStreams.lockFile(driver, store, node)))
            {
                stores.add(store);
                running.computeIfAbsent(new Location(driver, store), (location) -> new ArrayList<>()).add(node);
            }
            else if (!hasClusterConfiguration) // Otherwise the store is configured, or has been removed on purpose.
            {
                stores.add(store);
            }
        });
    }

    private static boolean mayBeRunning(final Path lockFile)
    {
        try
        {
            return LOCKS.isLocked(lockFile);
        }
        catch (final IOException ex)
        {
            return true;
        }
    }

    @Override
    public synchronized void close()
    {
        pollers.values().forEach(StorePoller::close);
        pollers.clear();
    }
}
