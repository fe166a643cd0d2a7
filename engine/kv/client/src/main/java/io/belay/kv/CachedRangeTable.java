package io.belay.kv;

import io.belay.kv.wire.Holding;
import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.RangeTable;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** A client's copy of one shard's range table, which it fetches when that shard has refused a key. */
final class CachedRangeTable
{
    private static final long BACKOFF_NS_MIN = TimeUnit.MICROSECONDS.toNanos(250);
    private static final long BACKOFF_NS_MAX = TimeUnit.MILLISECONDS.toNanos(20);
    private static final RangeTable NO_KEYS = new RangeTable(0, 0, RangeMap.of(Holding.NONE));

    private final ShardConnection shard;
    private final ShardRouter router;
    private final Set<Runnable> waiters = new LinkedHashSet<>();
    private RangeTable table;
    private Inspection request;
    private boolean isRefreshing;
    private long receivedNs;
    /** Grows while the table does not change, as between the RELEASE and the ACQUIRE of a range. */
    private long backoffNs;

    CachedRangeTable(final ShardConnection shard, final ShardRouter router)
    {
        this.shard = shard;
        this.router = router;
    }

    /** Returns the table, or null if it was never fetched. */
    RangeTable table()
    {
        return table;
    }

    /** @param waiter runs within the duty cycle once the routes reflect the new table; may be null. */
    void refresh(final Runnable waiter)
    {
        isRefreshing = true;
        if (null != waiter)
        {
            waiters.add(waiter);
        }
    }

    boolean isRefreshing()
    {
        return isRefreshing;
    }

    /** Takes a table that has arrived, and runs the waiters. */
    void receive(final long nowNs)
    {
        if (null == request || !request.isDone())
        {
            return;
        }

        final RangeTable received = decode(request.record());
        final boolean isNew = null != received && !received.equals(table);
        backoffNs = isNew ? 0 : Math.min(BACKOFF_NS_MAX, Math.max(BACKOFF_NS_MIN, 2 * backoffNs));
        receivedNs = nowNs;
        request = null;
        if (null != received)
        {
            table = received;
            isRefreshing = false;
            router.onTable(shard, received, isNew);
            final List<Runnable> due = List.copyOf(waiters);
            waiters.clear();
            due.forEach(Runnable::run);
        }
    }

    /** A spare market that has frames but has never begun a transfer claims all keys, like a store with one shard. */
    private RangeTable decode(final byte[] bytes)
    {
        final RangeTable decoded = RangeTable.decode(bytes);

        return null != decoded && 0 == decoded.version() && router.first != shard ? NO_KEYS : decoded;
    }

    void doWork(final long nowNs)
    {
        if (isRefreshing && null == request && (0 == backoffNs || nowNs - receivedNs >= backoffNs))
        {
            request = new Inspection(shard, ReadSubject.RANGES, ReadMode.APPLIED);
            if (BACKOFF_NS_MAX == backoffNs)
            {
                // The replica of a former owner can respond at once, and always with the same outdated table.
                shard.replicas.probeIfDue(nowNs);
            }
        }
    }
}
