package io.belay.kv;

import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.ReadMode;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Switches a store to a later format, after checking that every replica can follow. */
final class StoreUpgrade
{
    private final Connection connection;
    private final int format;
    private final Set<String> exempt;
    private final Set<String> names = new TreeSet<>();
    private final Set<String> problems = new LinkedHashSet<>();
    private boolean isNeeded;

    private StoreUpgrade(final Connection connection, final int format, final Set<String> exempt)
    {
        this.connection = connection;
        this.format = format;
        this.exempt = exempt;
    }

    /** Implements {@link BelayStore#upgrade}. The caller holds the connection's lock. */
    static Answer run(final Connection connection, final int format, final Set<String> nodesWithoutReplica)
    {
        if (format < StoreFormat.DEFAULT || format > StoreFormat.NEWEST)
        {
            throw new IllegalArgumentException(
                "format " + format + " is not in the range " + StoreFormat.DEFAULT + " to " + StoreFormat.NEWEST);
        }

        final StoreUpgrade upgrade = new StoreUpgrade(connection, format, nodesWithoutReplica);
        upgrade.survey(connection.first);
        final List<ShardConnection> others = format > StoreFormat.DEFAULT ? otherShards(connection) : List.of();
        others.forEach(upgrade::survey);
        upgrade.requireNoProblem();
        for (final ShardConnection shard : others)
        {
            final Answer answer = upgrade(connection, shard, format);
            if (!answer.isDone())
            {
                return answer;
            }
        }

        // Clients take the format of the first shard for that of the store, so that shard comes last.
        return upgrade(connection, connection.first, format);
    }

    static Answer upgrade(final Connection connection, final ShardConnection shard, final int format)
    {
        return connection.call(shard, (commands) -> commands.addFrame(ControlFrames.upgrade(format)));
    }

    /** Throws if a replica of a shard that the upgrade of its store has left out reports a version without the format. */
    static void checkRespondingReplicas(final Connection connection, final ShardConnection shard, final int format)
    {
        final Optional<String> problem = connection.withLock(() -> shard.replicas.format() >= format ? Optional.empty() :
            new ReplicaSurvey(connection, shard).statistics().entrySet().stream().filter((each) -> null != each.getValue())
                .flatMap((each) -> problemAt(each.getKey(), each.getValue(), format).stream()).findFirst());
        if (problem.isPresent())
        {
            throw new StoreException(Result.NO_STORE, "no range can move to '" + shard.market() + "', because " + problem.get());
        }
    }

    /** Returns the shards that hold keys, except the first. A spare market is upgraded when a range moves to it. */
    private static List<ShardConnection> otherShards(final Connection connection)
    {
        if (!connection.isUpgraded())
        {
            return List.of();
        }

        return Shards.requireIdle(ShardQueries.map(connection, ReadMode.CURRENT)).shards().stream()
            .map((market) -> connection.router.shard(connection.router.nameOf(market)))
            .filter((shard) -> connection.first != shard).toList();
    }

    private void survey(final ShardConnection shard)
    {
        final ReplicaSurvey survey = new ReplicaSurvey(connection, shard);
        survey.statistics();
        // A process whose node does not store this shard responds too. It may serve a spare market, or get a shard later.
        final Map<String, ReplicaStatistics> replicas = survey.lastResponses(StoreReplicaConnection::statistics);
        final Set<String> nodes = new TreeSet<>(survey.nodeNames());
        replicas.keySet().stream().filter((node) -> null != replicas.get(node)).forEach(nodes::add);
        names.addAll(nodes);
        if ((connection.first == shard ? connection.format() : shard.replicas.format()) < format)
        {
            isNeeded = true;
            nodes.stream().filter((node) -> null != replicas.get(node) || !exempt.contains(node))
                .forEach((node) -> problemAt(node, replicas.get(node), format).ifPresent(problems::add));
        }
    }

    private void requireNoProblem()
    {
        if (isNeeded && !names.containsAll(exempt))
        {
            throw new IllegalArgumentException("not all of " + new TreeSet<>(exempt) + " are nodes: the cluster has " + names);
        }

        if (!problems.isEmpty())
        {
            throw new StoreException(Result.NO_STORE, "the store was not upgraded, because " + String.join("; and ", problems));
        }
    }

    private static Optional<String> problemAt(final String node, final ReplicaStatistics replica, final int format)
    {
        if (null == replica)
        {
            return Optional.of("no replica responds at node '" + node + "': start it and make it reachable with belay.node." +
                node + ".kv, or state that the node has none with 'belay kv upgrade --no-replica " + node + "'");
        }

        return replica.get(Statistic.NEWEST_FORMAT).orElse(0) >= format ? Optional.empty() :
            Optional.of("the replica at node '" + node + "' runs a version without format " + format +
            ": install this version there, and restart 'belay kv serve'");
    }
}
