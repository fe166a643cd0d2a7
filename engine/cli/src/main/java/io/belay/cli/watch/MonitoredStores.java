package io.belay.cli.watch;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

import io.belay.kv.ReplicaStatistics;
import io.belay.kv.wire.StoreStreams;
import io.belay.node.Settings;
import io.belay.support.lock.LivenessLocks;

/**
 * The replicas of key-value stores beside this machine's nodes. Each node is expected to have a replica of every configured
 * store. Other replicas are discovered at the node's media driver, and are remembered, because a restart of the driver erases its
 * record of them. Thread-safe.
 */
public final class MonitoredStores implements AutoCloseable
{
    private static final LivenessLocks LOCKS = new LivenessLocks();

    private final List<String> configured;
    private final boolean hasClusterConfiguration;
    private final Consumer<String> warnings;
    /** The names of the stores, by node. */
    private final Map<String, Set<String>> expected = new HashMap<>();
    private final Map<Location, StorePoller> pollers = new HashMap<>();

    /**
     * The result of asking all replicas once.
     *
     * @param stores   the sorted names of the stores, including configured ones on a machine without a node.
     * @param replicas the replicas, sorted by store and node.
     */
    public record Sample(List<String> stores, List<ReplicaReport> replicas)
    {
        /** The sample of a machine without stores. */
        public static final Sample NONE = new Sample(List.of(), List.of());
    }

    private record Location(Path driver, String store)
    {
    }

    /** @param warnings receives the reasons why a running replica cannot be asked, from any thread. */
    public MonitoredStores(final Settings settings, final Consumer<String> warnings)
    {
        this.warnings = warnings;
        configured = List.copyOf(settings.between("belay.kv.", ".markets"));
        hasClusterConfiguration = !settings.between("belay.node.", ".id").isEmpty();
    }

    /** Asks all running replicas at the same time, and waits for at most three seconds. */
    public synchronized Sample sample(final List<MonitoredNodes.NodeSample> nodes)
    {
        final Map<Location, List<String>> running = new HashMap<>();
        final Map<String, Map<String, ReplicaStatistics>> byStore = new TreeMap<>();
        configured.forEach((store) -> byStore.put(store, new TreeMap<>()));
        for (final MonitoredNodes.NodeSample node : nodes)
        {
            final Set<String> stores = expected.computeIfAbsent(node.name(), (name) -> new TreeSet<>(configured));
            if (null != node.status())
            {
                discover(Path.of(node.status().aeronDirectory()), node.name(), stores, running);
            }

            stores.forEach((store) -> byStore.computeIfAbsent(store, (name) -> new TreeMap<>()).put(node.name(), null));
        }

        running.keySet().forEach((location) -> pollers
            .computeIfAbsent(location, (key) -> new StorePoller(key.driver, key.store, warnings)).request());
        running.forEach((location, names) ->
        {
            final Map<String, ReplicaStatistics> responses = pollers.get(location).awaitResponses();
            names.forEach((node) -> byStore.get(location.store).put(node, responses.get(node)));
        });

        return new Sample(List.copyOf(byStore.keySet()),
            byStore.entrySet().stream().flatMap((store) -> ReplicaReport.of(store.getKey(), store.getValue()).stream()).toList());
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
