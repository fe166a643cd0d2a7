package io.belay.wake;

import java.util.concurrent.locks.LockSupport;

import org.agrona.concurrent.IdleStrategy;

/** Sleeps beside a media driver that sleeps, and else polls. In both cases it wakes those who sleep. Of one thread. */
public final class WakeIdleStrategy implements IdleStrategy
{
    private static final long PARK_NS = 50_000;

    private final Sleeper sleeper;
    private final IdleStrategy polling;
    private final boolean maySleep;

    /**
     * @param sleeper  of the thread.
     * @param polling  how it waits when it does not sleep.
     * @param maySleep whether it ever does.
     */
    public WakeIdleStrategy(final Sleeper sleeper, final IdleStrategy polling, final boolean maySleep)
    {
        this.sleeper = sleeper;
        this.polling = polling;
        this.maySleep = maySleep;
    }

    private boolean isToSleep()
    {
        return maySleep && sleeper.isBesideSleepers();
    }

    @Override
    public void idle(final int workCount)
    {
        if (isToSleep())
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
     * Waits for one who has something to do soon.
     *
     * @param leftNs until then.
     */
    public void idle(final long leftNs)
    {
        if (isToSleep())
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
