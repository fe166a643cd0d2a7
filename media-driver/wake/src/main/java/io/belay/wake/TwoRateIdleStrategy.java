package io.belay.wake;

import io.belay.support.api.PublicApi;
import org.agrona.concurrent.IdleStrategy;

import java.util.concurrent.locks.LockSupport;

/** An idle strategy for a mostly idle thread. It parks briefly while work is expected, and longer otherwise. Not thread-safe. */
@PublicApi
public abstract class TwoRateIdleStrategy implements IdleStrategy
{
    private final long briefNs;
    private final long longNs;
    private long parkCount;

    protected TwoRateIdleStrategy(final long briefNs, final long longNs)
    {
        this.briefNs = briefNs;
        this.longNs = longNs;
    }

    /**
     * Returns whether the next park should be brief. Called before each park, on the thread that parks.
     *
     * @param parkNumber 1 for the first park after work.
     */
    protected abstract boolean isWorkExpected(long parkNumber);

    @Override
    public final void idle(final int workCount)
    {
        if (workCount > 0)
        {
            reset();
        }
        else
        {
            idle();
        }
    }

    @Override
    public final void idle()
    {
        LockSupport.parkNanos(isWorkExpected(++parkCount) ? briefNs : longNs);
    }

    @Override
    public final void reset()
    {
        parkCount = 0;
    }
}
