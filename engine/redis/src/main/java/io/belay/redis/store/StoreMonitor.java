package io.belay.redis.store;

import io.belay.kv.BelayStore;
import io.belay.kv.CopyStatus;
import io.belay.kv.ReplicaStatistics;
import io.belay.kv.StoreException;
import io.belay.kv.StoreSurvey;
import io.belay.redis.command.GatewayRuntime;
import io.belay.redis.command.RedisStatistic;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** The thread that asks the replicas for their status, for {@code INFO} and the metrics. It appends nothing. */
public final class StoreMonitor
{
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final Comparator<CopyStatus> NEWEST =
        Comparator.comparingLong(CopyStatus::epoch).thenComparingLong(CopyStatus::txid);

    private final GatewayRuntime runtime;
    private final StoreClient client;
    private final Map<String, CopyStatus> lastByShard = new HashMap<>();
    private List<String> shards = List.of();
    private volatile Size size;

    /** The sum of the last reports of all shards. It includes expired keys, and counts those that are being moved twice. */
    public record Size(long keys, long usedBytes)
    {
    }

    StoreMonitor(final Supplier<BelayStore.Context> contexts, final GatewayRuntime runtime)
    {
        this.runtime = runtime;
        client = new StoreClient(contexts, runtime);
        runtime.set(RedisStatistic.UNREACHABLE_SHARDS, 1);
        runtime.start("monitor", this::run);
    }

    /** Returns the size of the store, or null until each shard has reported. Thread-safe. */
    public Size size()
    {
        return size;
    }

    private void run()
    {
        try (client)
        {
            while (runtime.isRunning())
            {
                onSurvey(survey());
                LockSupport.parkNanos(INTERVAL_NS);
            }
        }
    }

    private StoreSurvey survey()
    {
        try
        {
            if (client.connect())
            {
                return client.store().shards().survey();
            }
        }
        catch (final StoreException ex)
        {
            client.disconnect(ex);
        }

        return new StoreSurvey(Map.of(), null);
    }

    private void onSurvey(final StoreSurvey survey)
    {
        shards = null == survey.map() ? shards : survey.map().shards();
        lastByShard.keySet().retainAll(shards);
        int unreachableCount = shards.isEmpty() ? 1 : 0;
        for (final String shard : shards)
        {
            final List<CopyStatus> ready = survey.replicas().getOrDefault(shard, Map.of()).values().stream()
                .filter((replica) -> null != replica && !replica.isAbsent())
                .map(ReplicaStatistics::status).filter(CopyStatus::isReady).toList();
            unreachableCount += ready.stream().anyMatch(CopyStatus::isOwner) ? 0 : 1;
            ready.stream().max(NEWEST).ifPresent((status) -> lastByShard.put(shard, status));
        }

        if (!shards.isEmpty() && lastByShard.keySet().containsAll(shards))
        {
            size = new Size(lastByShard.values().stream().mapToLong(CopyStatus::keys).sum(),
                lastByShard.values().stream().mapToLong(CopyStatus::usedBytes).sum());
        }

        runtime.set(RedisStatistic.UNREACHABLE_SHARDS, unreachableCount);
    }
}
