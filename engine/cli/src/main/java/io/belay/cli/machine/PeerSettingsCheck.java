package io.belay.cli.machine;

import io.belay.cli.watch.CommandDriver;
import io.belay.cli.watch.NodeReportClient;
import io.belay.driver.BelayDriver;
import io.belay.node.ConfigException;
import io.belay.node.NodeConfig;
import io.belay.node.runtime.ConfiguredNode;
import io.belay.node.runtime.NodeReport;

import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Compares the settings that all machines must share with those of the other nodes that are running. */
final class PeerSettingsCheck
{
    private static final long QUERY_NS = TimeUnit.SECONDS.toNanos(2);
    /** A rejected peer retries about ten times a second. */
    private static final long STRAY_DATAGRAMS_MAX = 4;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final NodeConfig node;
    private final boolean refusesDifference;
    private final long timeoutNs;

    /**
     * Only the first start of a node is refused. Later on, machines differ in the middle of every change of the configuration,
     * and a node with data must still be able to restart.
     *
     * @param node null for a machine without a node, which is not checked.
     */
    PeerSettingsCheck(final NodeConfig node, final boolean isForced, final long timeoutNs)
    {
        this.node = node;
        this.timeoutNs = timeoutNs;
        refusesDifference = null != node && !isForced && Files.notExists(NodeConfig.journalIn(node.directory()));
    }

    /** @throws ConfigException if the node is new, and its settings differ from those of a running one. */
    void beforeStart(final Consumer<String> log)
    {
        final String difference = refusesDifference ? difference(log) : null;
        if (null != difference)
        {
            throw new ConfigException(difference + ". If you are changing the configuration one machine at a time, add --force");
        }
    }

    /** Warns of a difference, unless {@link #beforeStart} has checked. Blocks for up to the timeout. */
    void afterStart(final Consumer<String> log)
    {
        try
        {
            Optional.ofNullable(null == node || refusesDifference ? null : difference(log))
                .ifPresent((difference) -> log.accept("WARNING " + difference));
        }
        catch (final RuntimeException ex)
        {
            log.accept("WARNING cannot compare the configuration with that of the other nodes: " + ex.getMessage());
        }
    }

    /** Returns how another node's files differ from this one's, or else null after warning of nodes that did not respond. */
    private String difference(final Consumer<String> log)
    {
        final Map<String, String> endpoints = new TreeMap<>();
        node.nodes().forEach((name, address) -> endpoints.put(name, address.endpoint()));
        endpoints.remove(node.self().name());
        try (BelayDriver driver = BelayDriver.launch(CommandDriver.configOf(node.link(), node.aeron()));
            NodeReportClient client = new NodeReportClient(endpoints, driver.aeronDirectoryName()))
        {
            if (refusesDifference)
            {
                client.listenAt(node.self().endpoint()); // A peer with another secret never responds, but keeps sending there.
            }

            final Map<String, NodeReport> reports = new TreeMap<>();
            final long deadlineNs = System.nanoTime() + timeoutNs;
            do
            {
                reports.putAll(client.query(Math.min(QUERY_NS, deadlineNs - System.nanoTime())));
                LockSupport.parkNanos(RETRY_NS); // A query returns immediately if there is no route.
            }
            while (reports.size() < endpoints.size() && deadlineNs - System.nanoTime() > 0);

            if (refusesDifference && reports.isEmpty() && !endpoints.isEmpty() &&
                client.wrongSecretCount() > STRAY_DATAGRAMS_MAX)
            {
                throw new ConfigException("cannot communicate with " + String.join(" or ", endpoints.keySet()) + ", and a " +
                    "machine sends to " + node.self().endpoint() + " with a different secret or belay.link.cluster, or only " +
                    "one side has a secret. Run 'belay init' only once, and copy both of its files to every machine. If the " +
                    "sender is a client, add --force");
            }

            final String difference = difference(reports);
            endpoints.keySet().removeAll(reports.keySet());
            if (null == difference && !endpoints.isEmpty())
            {
                log.accept("WARNING the configuration was not compared with that of " + String.join(", ", endpoints.keySet()) +
                    ", which did not respond. That is expected of a stopped node; otherwise run 'belay doctor'");
            }

            return difference;
        }
    }

    private String difference(final Map<String, NodeReport> reports)
    {
        final Map<String, String> own = ConfiguredNode.settingDigests(node);
        for (final Map.Entry<String, NodeReport> peer : reports.entrySet())
        {
            final Map<String, String> other = peer.getValue().machine().settingDigests();
            final List<String> keys = own.keySet().stream()
                .filter((key) -> other.containsKey(key) && !other.get(key).equals(own.get(key))).sorted().toList();
            if (!keys.isEmpty())
            {
                return "node " + peer.getKey() + " is running with other settings for " + String.join(", ", keys) +
                    ": use the same file on all machines, and restart those that started before it changed. " +
                    "'belay config check FILE FILE2' shows the differences";
            }
        }

        return null;
    }
}
