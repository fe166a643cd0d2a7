package io.belay.kv;

import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Asks the replicas of all shards at the same time, so that the waits for those that do not respond overlap. The caller holds the
 * connection's lock.
 */
final class StoreSurveyor
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    /** How long to wait for a replica that has not responded to an earlier request either. */
    private static final long SILENT_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Connection connection;
    private final Map<String, ShardConnection> shards = new LinkedHashMap<>();

    private StoreSurveyor(final Connection connection)
    {
        this.connection = connection;
    }

    static StoreSurvey survey(final Connection connection)
    {
        final StoreSurveyor surveyor = new StoreSurveyor(connection);
        for (int round = 0; round < 2; round++) // The first round may discover further markets and replicas.
        {
            surveyor.findShards();
            surveyor.probe();
        }

        return surveyor.collect();
    }

    /** Takes the markets from the last response of each replica of the first shard. */
    private void findShards()
    {
        shards.clear();
        shards.put(connection.first.market(), connection.first);
        for (final StoreReplicaConnection replica : connection.first.replicas.connections())
        {
            replica.shardInfo().markets()
                .forEach((market) -> shards.put(market, connection.router.shard(connection.router.nameOf(market))));
        }
    }

    private List<StoreReplicaConnection> replicas()
    {
        return shards.values().stream().flatMap((shard) -> shard.replicas.connections().stream()).toList();
    }

    private void probe()
    {
        shards.values().forEach((shard) -> shard.replicas.probe(connection.nanoTime()));
        final List<StoreReplicaConnection> replicas = replicas();
        final long startNs = connection.nanoTime();
        connection.await((nowNs) -> replicas.stream().noneMatch((replica) -> replica.isStatusExpected(
            nowNs, nowNs - startNs < SILENT_TIMEOUT_NS ? Long.MAX_VALUE : TIMEOUT_NS)), TIMEOUT_NS);
    }

    private StoreSurvey collect()
    {
        final List<StoreReplicaConnection> responding =
            replicas().stream().filter((replica) -> replica.isAlive(connection.nanoTime())).toList();
        responding.forEach((replica) -> replica.requestStatistics(connection.nanoTime()));
        connection.await((nowNs) -> responding.stream().allMatch(StoreReplicaConnection::hasStatistics), TIMEOUT_NS);
        final Map<String, Map<String, ReplicaStatistics>> responses = new LinkedHashMap<>();
        shards.forEach((market, shard) ->
            responses.put(market, new ReplicaSurvey(connection, shard).lastResponses(StoreReplicaConnection::statistics)));

        return new StoreSurvey(responses, map());
    }

    /** A possibly stale read needs no owner, and appends nothing. */
    private ShardMap map()
    {
        if (null == connection.first.replicas.selected())
        {
            return null;
        }

        if (!connection.isUpgraded())
        {
            return ShardMap.original(connection.first.market());
        }

        final Inspection inspection = new Inspection(connection.first, ReadSubject.MAP, ReadMode.APPLIED);
        try
        {
            return connection.await((nowNs) -> inspection.isDone(), TIMEOUT_NS) ?
                ShardMap.decode(inspection.record(), connection.first.market()) : null;
        }
        finally
        {
            inspection.cancel();
        }
    }
}
