package io.belay.wake;

import java.util.concurrent.TimeUnit;

import org.agrona.concurrent.NanoClock;

/**
 * Yields between pieces of background work, because on few cores a client or a node is often woken on this thread's core. Next to
 * a thread that never blocks, each yield would cost a time slice, so a late return suspends yielding for a while.
 * Not thread-safe.
 */
public final class YieldThrottle
{
    static final long LATE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** So late returns take a tenth of the time at the most. */
    static final int PAUSE_FACTOR = 9;

    private final Runnable yielding;
    private final NanoClock clock;
    private long pauseEndNs;

    public YieldThrottle(final Runnable yielding, final NanoClock clock)
    {
        this.yielding = yielding;
        this.clock = clock;
        pauseEndNs = clock.nanoTime();
    }

    public void letOthersRun()
    {
        final long startNs = clock.nanoTime();
        if (startNs - pauseEndNs >= 0)
        {
            yielding.run();
            final long endNs = clock.nanoTime();
            pauseEndNs = endNs + (endNs - startNs < LATE_NS ? 0 : PAUSE_FACTOR * (endNs - startNs));
        }
    }
}
