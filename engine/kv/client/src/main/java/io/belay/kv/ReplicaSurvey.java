package io.belay.kv;

import io.belay.kv.wire.NodeAddresses;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Asks all replicas for their status or statistics, and waits for the responses. The caller holds the connection's lock. */
final class ReplicaSurvey
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

    private final Connection connection;
    private final ReplicaSelector replicas;

    ReplicaSurvey(final Connection connection)
    {
        this.connection = connection;
        replicas = connection.cycle.replicas;
    }

    /** Returns the status of each replica by node name or address, with null for a replica that does not respond. */
    Map<String, CopyStatus> status()
    {
        probeAll();

        return byNode(StoreReplicaConnection::status);
    }

    /** Like {@link #status}, with the statistics. */
    Map<String, ReplicaStatistics> statistics()
    {
        probeAll(); // A replica sends statistics only to a client that has a session.
        final List<StoreReplicaConnection> responding =
            replicas.connections().stream().filter((replica) -> replica.isAlive(System.nanoTime())).toList();
        responding.forEach((replica) -> replica.requestStatistics(System.nanoTime()));
        connection.await(
            (nowNs) -> responding.stream().allMatch(StoreReplicaConnection::hasStatistics), Long.MAX_VALUE, TIMEOUT_NS);

        return byNode(StoreReplicaConnection::statistics);
    }

    /** Returns the names of all nodes of the cluster, as a replica has reported them. */
    List<String> nodeNames()
    {
        return replicas.nodes().stream().map(NodeAddresses::node).toList();
    }

    private void probeAll()
    {
        for (int round = 0; round < 2; round++) // The first round may discover further replicas.
        {
            final int known = replicas.connections().size();
            replicas.probe(System.nanoTime());
            if (0 == round || known != replicas.connections().size())
            {
                connection.await((nowNs) -> replicas.connections().stream().noneMatch(StoreReplicaConnection::isStatusPending),
                    Long.MAX_VALUE, TIMEOUT_NS);
            }
        }
    }

    private <T> Map<String, T> byNode(final Function<StoreReplicaConnection, T> report)
    {
        final Map<String, T> all = new TreeMap<>();
        for (final StoreReplicaConnection replica : replicas.connections())
        {
            final String name = null != replica.status() ? replica.status().node() : replicas.nodes().stream()
                .filter((node) -> replica.nodeOrAddress.equals(node.store())).map(NodeAddresses::node).findFirst()
                .orElse(replica.nodeOrAddress);
            all.put(name, replica.isAlive(System.nanoTime()) ? report.apply(replica) : all.get(name));
        }

        return all;
    }
}
