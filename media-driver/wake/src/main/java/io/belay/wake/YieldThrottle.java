package io.belay.wake;

import java.util.concurrent.TimeUnit;

import org.agrona.concurrent.NanoClock;

/**
 * Yields between pieces of background work, because on a machine with few cores a client or a node is often woken on this
 * thread's core. If the core is shared with a thread that never blocks, each yield costs a time slice, so a slow yield suspends
 * yielding for a while. Not thread-safe.
 */
public final class YieldThrottle
{
    static final long LATE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** Yielding is suspended for this multiple of a slow yield's duration, so slow yields take at most a tenth of the time. */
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

    public void maybeYield()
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
