package io.belay.redis.streams;

import io.belay.redis.command.GatewayRuntime;
import io.belay.redis.command.WorkerPool;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Runs the reads that find the ids of resent appends. A market has one read running at a time, so one that cannot be read blocks
 * only one thread. Thread-safe.
 */
final class IdLookups
{
    private static final int THREADS_MAX = 16;

    private final WorkerPool<JournalReads> workers;

    /** The reads that wait, for each market that has one running. */
    private final Map<String, ArrayDeque<Consumer<JournalReads>>> waitingByMarket = new HashMap<>();

    IdLookups(final ReaderSource source, final GatewayRuntime runtime)
    {
        final CursorCache cursors = new CursorCache();
        workers = new WorkerPool<>(runtime, "ids", THREADS_MAX, () -> new JournalReads(source, cursors, runtime));
    }

    synchronized void execute(final String market, final Consumer<JournalReads> read)
    {
        if (waitingByMarket.containsKey(market))
        {
            waitingByMarket.get(market).add(read);
        }
        else
        {
            waitingByMarket.put(market, new ArrayDeque<>());
            start(market, read);
        }
    }

    private void start(final String market, final Consumer<JournalReads> read)
    {
        workers.execute((journal) ->
        {
            read.accept(journal);
            onFinished(market);
        }, waitingByMarket.size());
    }

    private synchronized void onFinished(final String market)
    {
        final Consumer<JournalReads> next = waitingByMarket.get(market).poll();
        if (null == next)
        {
            waitingByMarket.remove(market);
        }
        else
        {
            start(market, next);
        }
    }
}
