package io.belay.wake;

import java.util.concurrent.locks.LockSupport;

import org.agrona.concurrent.IdleStrategy;

/**
 * An idle strategy that blocks if the media driver's thread does, and polls otherwise. In both cases it wakes the sleeping
 * readers of the streams that its thread has written. Not thread-safe.
 */
public final class WakeIdleStrategy implements IdleStrategy
{
    private static final long PARK_NS = 50_000;

    private final Sleeper sleeper;
    private final IdleStrategy polling;
    private final boolean maySleep;

    /**
     * Creates the strategy.
     *
     * @param sleeper  the thread's sleeper.
     * @param polling  the strategy to use when the thread does not block.
     * @param maySleep false if the thread must never block.
     */
    public WakeIdleStrategy(final Sleeper sleeper, final IdleStrategy polling, final boolean maySleep)
    {
        this.sleeper = sleeper;
        this.polling = polling;
        this.maySleep = maySleep;
    }

    private boolean shouldSleep()
    {
        return maySleep && sleeper.isDriverBlocking();
    }

    @Override
    public void idle(final int workCount)
    {
        if (shouldSleep())
        {
            sleeper.idle(workCount);
        }
        else
        {
            sleeper.ring();
            polling.idle(workCount);
        }
    }

    @Override
    public void idle()
    {
        idle(0);
    }

    /**
     * Idles a thread that has a deadline.
     *
     * @param leftNs the time until the deadline, in nanoseconds.
     */
    public void idle(final long leftNs)
    {
        if (shouldSleep())
        {
            sleeper.idle(leftNs);
        }
        else if (leftNs < PARK_NS)
        {
            LockSupport.parkNanos(leftNs);
        }
        else
        {
            polling.idle();
        }
    }

    @Override
    public void reset()
    {
        sleeper.reset();
        polling.reset();
    }
}
