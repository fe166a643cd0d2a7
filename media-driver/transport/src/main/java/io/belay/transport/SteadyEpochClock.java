package io.belay.transport;

import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Milliseconds since 1970 that go on evenly when the wall clock is set: by the monotonic clock, from where the wall
 * clock stood at first.
 * <p>
 * A driver and its clients tell each other in such milliseconds that they live, so each would take the other for dead
 * after a jump. Where the two clocks differ, this one nears the wall clock by a twentieth of the time that passes, so that
 * tools which ask the wall clock find the driver again. Safe from any thread.
 */
public final class SteadyEpochClock implements EpochClock
{
    private static final long NS_PER_MS = 1_000_000;
    private static final long SLEW_DIVISOR = 20;

    private final EpochClock wallClock;
    private final NanoClock monotonicClock;
    private long timeNs;
    private long readNs;

    /** Of this machine. */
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
