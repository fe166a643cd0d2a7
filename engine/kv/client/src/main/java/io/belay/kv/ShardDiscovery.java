package io.belay.kv;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Finds routes for a client that has no shard map, because no replica of the first shard is ready. A store process names all
 * markets of the store even if its node does not store the first shard, and the range table of each says which keys it holds.
 */
final class ShardDiscovery
{
    /** How long the first shard may take. Connecting to all other shards costs memory in the media driver. */
    private static final long PATIENCE_NS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final long ROUND_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** The interval for markets that are not served. Most of them are spare. */
    private static final long PROBE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final ShardRouter router;
    private boolean isWaiting;
    private long nextRoundNs;

    ShardDiscovery(final ShardRouter router)
    {
        this.router = router;
    }

    /** Must be called in each duty cycle until the map has arrived. */
    void doWork(final long nowNs)
    {
        final ReplicaSelector first = router.first.replicas;
        if (null != first.selected() || !isWaiting)
        {
            isWaiting = null == first.selected();
            nextRoundNs = nowNs + PATIENCE_NS;
        }
        else if (nowNs - nextRoundNs >= 0)
        {
            nextRoundNs = nowNs + ROUND_NS;
            final List<String> markets =
                first.connections().stream().flatMap((replica) -> replica.shardInfo().markets().stream()).distinct().toList();
            markets.forEach((market) -> fetchTable(router.shard(router.nameOf(market)), nowNs));
        }
    }

    private void fetchTable(final ShardConnection shard, final long nowNs)
    {
        if (router.first == shard || null != shard.ranges.table())
        {
            return;
        }

        if (null != shard.replicas.selected())
        {
            shard.ranges.refresh(null);
        }
        else
        {
            shard.replicas.probeIfDue(nowNs, PROBE_NS);
        }
    }
}
