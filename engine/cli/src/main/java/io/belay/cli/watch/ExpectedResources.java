package io.belay.cli.watch;

import io.belay.node.NodeConfig;
import io.belay.node.NodeStatus;
import io.belay.node.Settings;
import io.belay.node.internal.ServiceProbe;
import io.belay.node.status.ObservedReplica;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Exports the nodes, markets and readers that the cluster is expected to have, so that alerts can detect a missing one. The names
 * come from the configuration and from the running nodes. Thread-safe.
 */
public final class ExpectedResources
{
    /**
     * The number of scrapes in which a reader must be missing before it is forgotten. One is not enough, because a stopping media
     * driver may delete the readers' files during a scrape.
     */
    private static final int MISSES_TO_FORGET = 2;

    private final List<String> readers;
    /**
     * The readers observed so far, by name. They are remembered here because a restart of the media driver erases its record of
     * them.
     */
    private final Map<String, Observation> observedReaders = new TreeMap<>();
    /** The market of each state machine replica that was observed, by node and then by the replica's name. */
    private final Map<String, Map<String, String>> observedReplicas = new TreeMap<>();
    private volatile Map<String, Set<String>> servicesByNode;
    private ExpectedMarkets markets;

    private record Observation(String node, long driverStartMs, int misses)
    {
    }

    public ExpectedResources(final Settings settings)
    {
        readers = namesIn(settings, NodeConfig.EXPECTED_READERS);
        reload(settings);
    }

    /** Replaces the configured nodes, services and markets. */
    public synchronized void reload(final Settings settings)
    {
        servicesByNode = settings.between("belay.node.", ".id").stream()
            .collect(Collectors.toMap((node) -> node, (node) -> new TreeSet<>(NodeConfig.servicesOf(settings, node))));
        markets = new ExpectedMarkets(servicesByNode.isEmpty() ? List.of() : namesIn(settings, "belay.markets"));
    }

    static List<String> namesIn(final Settings settings, final String key)
    {
        return Stream.of(settings.text(key, "").split(",", -1)).map(String::strip).filter((name) -> !name.isEmpty()).toList();
    }

    synchronized void write(final List<Path> nodeDirectories, final List<NodeStatus> running, final MetricWriter out)
    {
        nodeDirectories.forEach(markets::poll);
        final Set<String> allNodes = new TreeSet<>(servicesByNode.keySet());
        final Set<String> allMarkets = new TreeSet<>(markets.configured());
        for (final NodeStatus node : running)
        {
            node.markets().stream().filter(markets::isExpected).forEach((market) -> allMarkets.add(market.name()));
            node.markets().stream().filter(NodeStatus.Market::isJustCreated).forEach((row) -> allMarkets.remove(row.name()));
            allNodes.addAll(MonitoredNodes.configuredAt(node).keySet());
            rememberReaders(node);
        }

        final Set<String> allReaders = new TreeSet<>(readers);
        allReaders.addAll(observedReaders.keySet());
        family("node", "a node that the cluster is configured to have", allNodes, out);
        family("market", "a market that is configured or was created, and has not been deleted", allMarkets, out);
        out.begin("belay_deleted_market", "gauge", "always 1: a market that has been deleted, but is still in belay.markets");
        markets.deleted().forEach((name) -> out.sample(MetricWriter.labels("market", name), 1));
        family("reader", "a reader that is configured, or was observed on this machine and has not been removed with 'belay " +
            "readers forget'", allReaders, out);
    }

    /** Writes whether each service that is configured beside a running node is running too. */
    void writeServices(final List<MonitoredNodes.NodeSample> running, final MetricWriter out)
    {
        final Map<String, Boolean> isUnknownByLabels = new TreeMap<>();
        out.begin("belay_service_up", "gauge", "a service that is configured on the machine of a running node is running");
        for (final MonitoredNodes.NodeSample node : running)
        {
            final Set<String> services = servicesByNode.getOrDefault(node.name(), Set.of());
            final Map<String, String> problems =
                new ServiceProbe(node.name(), Path.of(node.status().aeronDirectory())).problems(services);
            final List<String> unknown = ServiceProbe.unknown(problems);
            for (final String service : services)
            {
                final String labels = MetricWriter.labels("node", node.name(), "name", service);
                isUnknownByLabels.put(labels, unknown.contains(service));
                if (!unknown.contains(service))
                {
                    out.sample(labels, problems.containsKey(service) ? 0 : 1);
                }
            }
        }

        out.begin("belay_service_unknown", "gauge", "a configured service cannot be checked, and has no belay_service_up");
        isUnknownByLabels.forEach((labels, isUnknown) -> out.sample(labels, isUnknown ? 1 : 0));
    }

    private void rememberReaders(final NodeStatus node)
    {
        final DriverCounters driver = DriverCounters.read(Path.of(node.aeronDirectory()));
        if (null == driver)
        {
            return;
        }

        // A reader that disappears while its driver keeps running was removed by 'belay readers forget'.
        observedReaders.replaceAll((name, last) -> last.node.equals(node.nodeName()) && last.driverStartMs == driver.startMs() ?
            new Observation(last.node, last.driverStartMs, last.misses + 1) : last);
        node.readers().stream().filter((reader) -> !reader.name().equals(Long.toString(reader.pid())))
            .forEach((reader) -> observedReaders.put(reader.name(), new Observation(node.nodeName(), driver.startMs(), 0)));
        observedReaders.values().removeIf((last) -> last.misses >= MISSES_TO_FORGET);
    }

    /**
     * Reads the state machine replicas of each node. A replica whose status a restart of the media driver has erased remains in
     * the result, as unknown, for as long as its reader is expected.
     */
    synchronized Map<String, List<ObservedReplica>> sampleReplicas(final List<MonitoredNodes.NodeSample> sample)
    {
        final Map<String, List<ObservedReplica>> byNode = new TreeMap<>();
        for (final MonitoredNodes.NodeSample node : sample)
        {
            final Map<String, String> observed = observedReplicas.computeIfAbsent(node.name(), (name) -> new TreeMap<>());
            observed.keySet().removeIf((name) -> !readers.contains(name) && !observedReaders.containsKey(name));
            final Map<String, ObservedReplica> replicas = new TreeMap<>();
            observed.forEach((name, market) -> replicas.put(name, ObservedReplica.unknown(market, name, "has no status")));
            if (null != node.status())
            {
                ObservedReplica.of(node.status()).forEach((replica) -> replicas.put(replica.name(), replica));
            }

            replicas.forEach((name, replica) -> observed.put(name, replica.status().market()));
            byNode.put(node.name(), List.copyOf(replicas.values()));
        }

        return byNode;
    }

    private static void family(final String label, final String help, final Set<String> names, final MetricWriter out)
    {
        out.begin("belay_expected_" + label, "gauge", "always 1: " + help);
        names.forEach((name) -> out.sample(MetricWriter.labels(label, name), 1));
    }
}
