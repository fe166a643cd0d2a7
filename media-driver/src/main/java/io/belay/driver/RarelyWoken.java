package io.belay.driver;

import io.belay.wake.TwoRateIdleStrategy;

import java.util.concurrent.TimeUnit;

/**
 * Parks for 5 ms when there is nothing to do, and for 20 ms after a second without work. For the driver's executor, which
 * resolves names when a stream is opened and else would wake a thousand times a second for nothing.
 */
public final class RarelyWoken extends TwoRateIdleStrategy
{
    private static final long PARK_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long LONG_PARK_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int SHORT_PARKS = 200;

    /** Public, so that a driver's settings can name this class. */
    public RarelyWoken()
    {
        super(PARK_NS, LONG_PARK_NS);
    }

    @Override
    protected boolean isWorkExpected(final long parkNumber)
    {
        return parkNumber < SHORT_PARKS;
    }

    @Override
    public String alias()
    {
        return "rarely-woken";
    }
}
