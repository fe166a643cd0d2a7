package io.belay.driver;

import org.agrona.concurrent.IdleStrategy;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Parks for 5 ms when there is nothing to do, and for 20 ms after a second without work. For the driver's executor, which
 * resolves names when a stream is opened and else would wake a thousand times a second for nothing.
 */
public final class RarelyWoken implements IdleStrategy
{
    private static final long PARK_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long LONG_PARK_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int SHORT_PARKS = 200;

    private int parkCount;

    @Override
    public void idle(final int workCount)
    {
        if (workCount <= 0)
        {
            idle();
        }
        else
        {
            reset();
        }
    }

    @Override
    public void idle()
    {
        parkCount = Math.min(parkCount + 1, SHORT_PARKS);
        LockSupport.parkNanos(parkCount < SHORT_PARKS ? PARK_NS : LONG_PARK_NS);
    }

    @Override
    public void reset()
    {
        parkCount = 0;
    }

    @Override
    public String alias()
    {
        return "rarely-woken";
    }
}
