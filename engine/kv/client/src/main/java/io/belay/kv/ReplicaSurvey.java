package io.belay.kv;

import io.belay.kv.wire.NodeAddresses;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Asks all replicas of a shard for their status or statistics, and waits for the responses. The caller holds the connection's
 * lock.
 */
final class ReplicaSurvey
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

    private final Connection connection;
    private final ShardConnection shard;
    private final ReplicaSelector replicas;

    ReplicaSurvey(final Connection connection, final ShardConnection shard)
    {
        this.connection = connection;
        this.shard = shard;
        replicas = shard.replicas;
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
            replicas.connections().stream().filter((replica) -> replica.isAlive(connection.nanoTime())).toList();
        responding.forEach((replica) -> replica.requestStatistics(connection.nanoTime()));
        connection.await((nowNs) -> responding.stream().allMatch(StoreReplicaConnection::hasStatistics), TIMEOUT_NS);

        return byNode(StoreReplicaConnection::statistics);
    }

    /** Returns the names of the nodes of the cluster, except those that have reported that they do not store the shard. */
    List<String> nodeNames()
    {
        final Set<String> absent = replicas.connections().stream().filter(this::isAbsent).map((each) -> each.status().node())
            .collect(Collectors.toSet());

        return replicas.nodes().stream().map(NodeAddresses::node).filter((node) -> !absent.contains(node)).toList();
    }

    /** Returns the store's markets according to each node that has responded to the last survey. */
    Map<String, List<String>> marketsByNode()
    {
        final Map<String, List<String>> markets = new TreeMap<>();
        replicas.connections().stream().filter((each) -> each.isAlive(connection.nanoTime())).forEach((each) -> markets.put(
            each.status().node(), each.shardInfo().markets().isEmpty() ? List.of(each.status().market()) :
            each.shardInfo().markets()));

        return markets;
    }

    private boolean isAbsent(final StoreReplicaConnection replica)
    {
        return replica.shardInfo().isAbsent() && replica.isAlive(connection.nanoTime());
    }

    private void probeAll()
    {
        for (int round = 0; round < 2; round++) // The first round may discover further replicas.
        {
            final List<StoreReplicaConnection> known = List.copyOf(replicas.connections());
            connection.requestStatus(List.of(shard));
            if (0 == round || !known.containsAll(replicas.connections()))
            {
                connection.await((nowNs) -> replicas.connections().stream().noneMatch(StoreReplicaConnection::isStatusPending),
                    TIMEOUT_NS);
            }
        }
    }

    private <T> Map<String, T> byNode(final Function<StoreReplicaConnection, T> report)
    {
        final Map<String, T> all = lastResponses(report);
        replicas.connections().stream().filter(this::isAbsent).forEach((replica) -> all.remove(replica.status().node()));

        return all;
    }

    /** Returns the last responses by node, including those of nodes that do not store the shard. */
    <T> Map<String, T> lastResponses(final Function<StoreReplicaConnection, T> report)
    {
        final Map<String, T> all = new TreeMap<>();
        for (final StoreReplicaConnection replica : replicas.connections())
        {
            final String name = replicas.nameOf(replica);
            all.put(name, replica.isAlive(connection.nanoTime()) ? report.apply(replica) : all.get(name));
        }

        return all;
    }
}
