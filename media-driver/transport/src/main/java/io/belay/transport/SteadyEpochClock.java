package io.belay.transport;

import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * An epoch clock that does not jump when the wall clock is set. It starts at the wall-clock time and advances with the monotonic
 * clock. Thread-safe.
 * <p>
 * A driver and its clients exchange heartbeats in epoch milliseconds, so after a clock step each would consider the other dead.
 * While the two clocks differ, this one slews towards the wall clock by 5% of the elapsed time, so that tools that use the wall
 * clock eventually see the driver as alive again.
 */
public final class SteadyEpochClock implements EpochClock
{
    private static final long NS_PER_MS = 1_000_000;
    private static final long SLEW_DIVISOR = 20;

    private final EpochClock wallClock;
    private final NanoClock monotonicClock;
    private long timeNs;
    private long readNs;

    /** Creates a clock that is based on the system clocks. */
    public SteadyEpochClock()
    {
        this(SystemEpochClock.INSTANCE, SystemNanoClock.INSTANCE);
    }

    SteadyEpochClock(final EpochClock wallClock, final NanoClock monotonicClock)
    {
        this.wallClock = wallClock;
        this.monotonicClock = monotonicClock;
        timeNs = wallClock.time() * NS_PER_MS;
        readNs = monotonicClock.nanoTime();
    }

    @Override
    public synchronized long time()
    {
        final long nowNs = monotonicClock.nanoTime();
        final long passedNs = nowNs - readNs;
        final long slewMaxNs = passedNs / SLEW_DIVISOR;
        final long behindNs = wallClock.time() * NS_PER_MS - (timeNs + passedNs);
        timeNs += passedNs + Math.max(-slewMaxNs, Math.min(slewMaxNs, behindNs));
        readNs = nowNs;

        return timeNs / NS_PER_MS;
    }
}
