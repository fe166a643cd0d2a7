package io.belay.bench.kv;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.Until;
import io.belay.support.thread.Daemons;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;

/** Repeats a blocking call on a thread of its own, and keeps the duration of the longest one. */
final class LongestCall implements AutoCloseable
{
    private static final long POLL_INTERVAL_MS = 1;

    private final LongAccumulator longestNs = new LongAccumulator(Math::max, 0);
    private final AtomicLong count = new AtomicLong();
    private final CompletableFuture<Void> calls;
    private volatile boolean isStopRequested;

    LongestCall(final Runnable call)
    {
        calls = CompletableFuture.runAsync(() -> repeat(call), (task) -> Daemons.create("bench-writer", task::run).start());
    }

    /** Waits for a task, and rethrows its failure as a {@link LoadException}. */
    static <T> T join(final CompletableFuture<T> task)
    {
        try
        {
            return task.join();
        }
        catch (final CompletionException ex)
        {
            throw new LoadException(ex.getCause().getMessage(), ex);
        }
    }

    private void repeat(final Runnable call)
    {
        while (!isStopRequested)
        {
            final long startNs = System.nanoTime();
            call.run();
            longestNs.accumulate(System.nanoTime() - startNs);
            count.incrementAndGet();
        }
    }

    /** Waits until a call has begun and ended, and returns the longest duration since the last time, in milliseconds. */
    double takeMs() throws InterruptedException
    {
        final long wanted = count.get() + 2;
        Until.holds(POLL_INTERVAL_MS, () -> count.get() >= wanted || calls.isDone());
        if (calls.isDone())
        {
            join(calls);
        }

        return longestNs.getThenReset() / 1e6;
    }

    @Override
    public void close()
    {
        isStopRequested = true;
        join(calls);
    }
}
