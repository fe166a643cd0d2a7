package io.belay.driver;

import io.belay.support.api.PublicApi;
import io.belay.wake.TwoRateIdleStrategy;

import java.util.concurrent.TimeUnit;

/**
 * An idle strategy for background threads. It parks for 5 ms when there is no work, and for 20 ms after a second without work. It
 * is intended for the driver's async executor, which resolves host names when a stream is opened and would otherwise wake up a
 * thousand times a second.
 */
@PublicApi
public final class RarelyWoken extends TwoRateIdleStrategy
{
    private static final long PARK_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long LONG_PARK_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int SHORT_PARKS = 200;

    /** Creates the strategy. The constructor is public so that a driver's settings can name this class. */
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
