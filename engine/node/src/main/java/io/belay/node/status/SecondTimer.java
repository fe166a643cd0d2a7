package io.belay.node.status;

import java.util.concurrent.TimeUnit;

import org.agrona.concurrent.NanoClock;

/**
 * Gives the gauges of one agent a cached time for each refresh, and signals when another second has elapsed. Not thread-safe.
 */
public final class SecondTimer
{
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private final NanoClock clock;
    private long nowNs;
    private long endNs;
    private boolean isOver;

    public SecondTimer(final NanoClock clock)
    {
        this.clock = clock;
        nowNs = clock.nanoTime();
        endNs = nowNs + SECOND_NS;
    }

    /** Reads the clock. Call this at the start of each refresh. */
    public void update()
    {
        nowNs = clock.nanoTime();
        isOver = nowNs - endNs >= 0;
        if (isOver)
        {
            endNs = nowNs + SECOND_NS;
        }
    }

    public long nowNs()
    {
        return nowNs;
    }

    /** Returns whether a second ended at this refresh, in which case the per-second values must be published and reset. */
    public boolean isOver()
    {
        return isOver;
    }
}
