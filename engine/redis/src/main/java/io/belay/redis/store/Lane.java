package io.belay.redis.store;

import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * The operations of one connection, which must take effect in order. Several run at once only if they are writes of one shard,
 * whose order the store keeps, or gets of one shard, whose timestamps show it. Only the executor's thread uses a lane's state.
 */
public final class Lane
{
    final ArrayDeque<StoreJob> waiting = new ArrayDeque<>(2);
    final GetOrder<StoreJob> gets;

    /** Whether the lane is in a queue of lanes, from which it will be advanced. */
    boolean isQueued;

    private int runningCount;
    private Group running;

    /** Operations that can run together: gets or writes without conditions, in one shard. */
    record Group(boolean isWrite, String route)
    {
    }

    /** @param reader reads the key of a get again. */
    Lane(final Consumer<StoreJob> reader)
    {
        gets = new GetOrder<>(reader);
    }

    /** @param group null for an operation that must run alone. */
    boolean admits(final Group group)
    {
        return 0 == runningCount || (null != group && group.equals(running));
    }

    void onStarted(final Group group)
    {
        runningCount++;
        running = group;
    }

    void onFinished()
    {
        runningCount--;
    }

    /** Returns whether only one operation is running, and then admits no other beside it, so that it may be tried again. */
    boolean isolate()
    {
        running = 1 == runningCount ? null : running;
        return 1 == runningCount;
    }
}
