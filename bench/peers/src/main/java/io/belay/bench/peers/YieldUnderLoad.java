package io.belay.bench.peers;

import java.util.concurrent.locks.LockSupport;

import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * An idle strategy that yields under load and parks between loads, so that the JIT compiler can finish its work.
 */
final class YieldUnderLoad implements IdleStrategy
{
    static volatile boolean isResting;

    private static final long REST_NS = 10_000_000;

    @Override
    public void idle(final int workCount)
    {
        if (workCount <= 0)
        {
            idle();
        }
    }

    @Override
    public void idle()
    {
        if (isResting)
        {
            LockSupport.parkNanos(REST_NS);
        }
        else
        {
            YieldingIdleStrategy.INSTANCE.idle();
        }
    }

    @Override
    public void reset()
    {
    }
}
