package io.belay.kv;

import io.belay.kv.wire.ShardDuties;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;
import io.belay.support.api.PublicApi;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Finishes the transactions that clients have left prepared, and lets primaries forget their decisions. Part of
 * {@code belay kv serve}; applications have no use for it.
 * <p>
 * The timer only decides when to act. Whether a transaction commits is decided in its primary's log, so any number of resolvers
 * may act at any time. An unavailable shard delays only the locks that it decides.
 */
@PublicApi
public final class LockResolver
{
    /** How long a lock is left to its client. A replica on another node than the owner's waits three times as long. */
    static final long LOCK_AGE_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long ROUND_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Connection connection;
    private final Map<String, ShardLocks> locksByShard = new TreeMap<>();
    private final Map<String, DecisionCleaner> cleanersByShard = new TreeMap<>();

    /**
     * Creates a resolver.
     *
     * @param store a client that nothing else uses.
     */
    public LockResolver(final BelayStore store)
    {
        connection = store.connection;
    }

    /**
     * Works for a tenth of a second.
     *
     * @param duties the duties of this process's replicas, by the names of their shards in frames.
     */
    public void doWork(final Map<String, ShardDuties> duties)
    {
        connection.withLock(() ->
        {
            duties.forEach(this::beginRound);

            return connection.await(this::poll, ROUND_NS);
        });
    }

    private void beginRound(final String name, final ShardDuties duties)
    {
        if (duties.needsResolver())
        {
            // The replica of a former owner would keep responding with the lists that it had.
            connection.router.shard(name).replicas.probeIfDue(connection.nanoTime());
        }

        if (duties.hasLocks())
        {
            locksByShard.computeIfAbsent(name, (key) -> new ShardLocks(connection.router.shard(name))).list(duties.isOwner());
        }

        if (duties.hasDecisions() && duties.isOwner())
        {
            cleanersByShard.computeIfAbsent(name, (key) -> new DecisionCleaner(connection.router, connection.router.shard(name)))
                .begin();
        }
    }

    private boolean poll(final long nowNs)
    {
        locksByShard.values().forEach((locks) -> locks.poll(nowNs));
        cleanersByShard.values().forEach((cleaner) -> cleaner.poll(nowNs));

        return false;
    }

    /** The locks of one shard. Their age is measured here, because the shard's timestamps may be ahead of any clock. */
    private final class ShardLocks
    {
        private final ShardConnection shard;
        private final Map<String, LockResolution> resolutions = new LinkedHashMap<>();
        private Map<String, Long> firstSeenNs = Map.of();
        private Inspection listing;
        private boolean isOwner;

        ShardLocks(final ShardConnection shard)
        {
            this.shard = shard;
        }

        void list(final boolean isOwnerNow)
        {
            isOwner = isOwnerNow;
            listing = null == listing ? new Inspection(shard, ReadSubject.LOCKS, ReadMode.APPLIED) : listing;
        }

        void poll(final long nowNs)
        {
            if (null != listing && listing.isDone())
            {
                final Map<String, Long> seenNs = new HashMap<>();
                for (final StoreLock lock : LockResolution.locksIn(connection.router, shard.market(), listing))
                {
                    final long sinceNs = firstSeenNs.getOrDefault(lock.transaction(), nowNs);
                    seenNs.put(lock.transaction(), sinceNs);
                    if (nowNs - sinceNs >= (isOwner ? 1 : 3) * LOCK_AGE_NS)
                    {
                        resolutions.computeIfAbsent(lock.transaction(), (id) -> new LockResolution(connection.router, lock));
                    }
                }

                firstSeenNs = seenNs;
                resolutions.keySet().retainAll(seenNs.keySet());
                listing = null;
            }

            resolutions.values().removeIf((resolution) -> resolution.poll(nowNs));
        }
    }
}
