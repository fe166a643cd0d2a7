package io.belay.redis.store;

import io.belay.redis.keys.Key;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * The operations of one connection, which must take effect in order. Several run at once only if they are writes of one shard,
 * whose order the store keeps, or gets of one shard, whose timestamps show it. If the order is kept only per market, writes of
 * different shards do too. Only the executor's thread uses a lane's state.
 */
public final class Lane
{
    @SuppressWarnings("JdkObsolete") // An ArrayDeque would keep its largest size for as long as the connection is open.
    final Queue<StoreJob> waiting = new LinkedList<>();

    final GetOrder<StoreJob> gets;

    /** Whether the lane is in a queue of lanes, from which it will be advanced. */
    boolean isQueued;

    /** The last running write of each key, or null if the order across shards is kept. */
    private Map<Key, StoreJob> writers;

    private int runningCount;
    private Group running;

    /** Operations that can run together: gets or writes without conditions, in one shard. */
    record Group(boolean isWrite, String route)
    {
    }

    /** @param reader reads the key of a get again. */
    Lane(final Consumer<StoreJob> reader, final boolean isOrderPerMarket)
    {
        writers = isOrderPerMarket ? new HashMap<>() : null;
        gets = new GetOrder<>(reader);
    }

    /** Returns whether a job may start now. One without a group must run alone. */
    boolean admits(final StoreJob job)
    {
        if (0 == runningCount || null == job.group || null == running)
        {
            return 0 == runningCount;
        }

        final boolean mayOverlapShards = null != writers && job.group.isWrite() && running.isWrite();
        return mayOverlapShards ? !hasMovedKey(job) : job.group.equals(running);
    }

    /** A key that has moved to another shard must not overtake its own earlier write. */
    private boolean hasMovedKey(final StoreJob job)
    {
        for (final Key key : job.keyspace.keys())
        {
            final StoreJob earlier = writers.get(key);
            if (null != earlier && !earlier.route.equals(job.route))
            {
                return true;
            }
        }

        return false;
    }

    void onStarted(final StoreJob job)
    {
        runningCount++;
        running = job.group;
        if (null != writers && null != running && running.isWrite())
        {
            job.orderedKeys = job.keyspace.keys();
            job.orderedKeys.forEach((key) -> writers.put(key, job));
        }
    }

    void onFinished(final StoreJob job)
    {
        runningCount--;
        if (null != writers)
        {
            job.orderedKeys.forEach((key) -> writers.remove(key, job));
            writers = 0 == runningCount ? new HashMap<>() : writers; // A map keeps its largest size.
        }
    }

    /** Returns whether only one operation is running, and then admits no other beside it, so that it may be tried again. */
    boolean isolate()
    {
        running = 1 == runningCount ? null : running;
        return 1 == runningCount;
    }
}
