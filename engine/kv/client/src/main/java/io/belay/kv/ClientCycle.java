package io.belay.kv;

import io.belay.client.log.LogAppender;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The duty cycle of a store client: it selects replicas, routes commands and reads, and receives their responses. It reads no
 * clock, never waits and does not use Aeron, so the simulator runs it unchanged. Not thread-safe.
 */
final class ClientCycle
{
    private static final long PAUSE_NS_MAX = TimeUnit.MILLISECONDS.toNanos(500);
    /** Shards without work are polled only at this interval, for the status messages that their replicas send unasked. */
    private static final long IDLE_SHARDS_NS = TimeUnit.MILLISECONDS.toNanos(5);

    final ShardRouter router;
    final ShardConnection first;
    final CommandRouter commands;
    final PendingGets pendingGets;
    /** Serves the blocking reads. */
    final RoutedRead read;
    int watchCount;
    private long lastCycleNs;
    private long allPolledNs;
    private long runningNs;

    /**
     * @param selectors creates the selector for the replicas of a shard.
     * @param logs      creates the log of the shard that has a selector's replicas.
     */
    ClientCycle(
        final Function<String, ReplicaSelector> selectors,
        final Function<ReplicaSelector, LogAppender> logs,
        final long timeoutNs,
        final Consumer<Answer> responseHandler)
    {
        router = new ShardRouter(selectors, logs, timeoutNs);
        first = router.first;
        commands = new CommandRouter(router, timeoutNs, responseHandler);
        pendingGets = new PendingGets(router, commands, timeoutNs, responseHandler);
        read = new RoutedRead(router, () -> { });
    }

    /** Returns the number of messages received from replicas. */
    int doWork(final long nowNs)
    {
        if (nowNs - lastCycleNs >= PAUSE_NS_MAX)
        {
            // The last cycle may have blocked while it opened a market, and sent its probes only afterwards.
            for (int i = 0; i < router.shards.size(); i++)
            {
                router.shards.get(i).replicas.restartProbeTimeouts(lastCycleNs, nowNs);
            }
        }

        runningNs += Math.max(0, Math.min(PAUSE_NS_MAX, nowNs - lastCycleNs));
        lastCycleNs = nowNs;
        final List<ShardConnection> shards = router.shards;
        final boolean pollsAll = 1 == shards.size() || nowNs - allPolledNs >= IDLE_SHARDS_NS || nowNs - allPolledNs < 0;
        allPolledNs = pollsAll ? nowNs : allPolledNs;
        int count = 0;
        for (int i = 0; i < shards.size(); i++)
        {
            count += pollsAll || shards.get(i).isBusy(nowNs) ? shards.get(i).receive(nowNs) : 0;
        }

        router.doWork(nowNs);
        commands.doWork(nowNs);
        pendingGets.doWork(nowNs);
        for (int i = 0; i < shards.size(); i++)
        {
            if (pollsAll || shards.get(i).isBusy(nowNs))
            {
                shards.get(i).send(nowNs);
            }
        }

        return count;
    }

    /** Returns a clock that leaves out long pauses between duty cycles, during which no response could be received. */
    long runningNs()
    {
        return runningNs;
    }

    /** Sends the read requests that are queued. */
    void sendRequests(final long nowNs)
    {
        for (int i = 0; i < router.shards.size(); i++)
        {
            router.shards.get(i).readRequests.doWork(nowNs);
        }
    }

    /** Appends the frames that are queued at shards. */
    void sendFrames()
    {
        router.shards.forEach((shard) -> shard.pendingCommands.send());
    }

    /** Fails all submitted commands and gets, and all other frames. */
    void failAll(final Result result)
    {
        commands.failAll(result);
        pendingGets.failAll(result);
        router.shards.forEach((shard) -> shard.pendingCommands.failAll(result));
    }
}
