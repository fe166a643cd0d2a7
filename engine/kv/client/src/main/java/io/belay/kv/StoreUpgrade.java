package io.belay.kv;

import io.belay.kv.wire.StoreFormat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Switches a store to the newest format, after checking that every replica can follow. */
final class StoreUpgrade
{
    private StoreUpgrade()
    {
    }

    /** Implements {@link BelayStore#upgrade}. The caller holds the connection's lock. */
    static Answer run(final Connection connection, final Set<String> nodesWithoutReplica)
    {
        final ReplicaSurvey survey = new ReplicaSurvey(connection, connection.first);
        final Map<String, ReplicaStatistics> replicas = survey.statistics();
        if (!connection.isUpgraded())
        {
            check(survey.nodeNames(), replicas, nodesWithoutReplica);
        }

        return connection.call(connection.first, PendingCommands::addUpgrade);
    }

    private static void check(final List<String> nodes, final Map<String, ReplicaStatistics> replicas, final Set<String> exempt)
    {
        final Set<String> names = new TreeSet<>(nodes);
        replicas.entrySet().stream().filter((replica) -> null != replica.getValue()).map(Map.Entry::getKey).forEach(names::add);
        if (!names.containsAll(exempt))
        {
            throw new IllegalArgumentException("not all of " + new TreeSet<>(exempt) + " are nodes: the cluster has " + names);
        }

        final List<String> problems = new ArrayList<>();
        for (final String node : names)
        {
            final ReplicaStatistics replica = replicas.get(node);
            if (null == replica && !exempt.contains(node))
            {
                problems.add("no replica responds at node '" + node + "': start it and make it reachable with belay.node." +
                    node + ".kv, or state that the node has none with 'belay kv upgrade --no-replica " + node + "'");
            }
            else if (null != replica && replica.get(Statistic.NEWEST_FORMAT).orElse(0) < StoreFormat.NEWEST)
            {
                problems.add("the replica at node '" + node + "' runs a version without format " + StoreFormat.NEWEST +
                    ": install this version there, and restart 'belay kv serve'");
            }
        }

        if (!problems.isEmpty())
        {
            throw new StoreException(Result.NO_STORE, "the store was not upgraded, because " + String.join("; and ", problems));
        }
    }
}
