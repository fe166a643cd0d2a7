package io.belay.node.runtime;

import org.agrona.concurrent.IdleStrategy;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The idle strategy of the thread that feeds followers. It sleeps for a fixed time, and no commit wakes it. The owner thus pays
 * nothing for a follower, and the follower fsyncs at most a few hundred times a second.
 */
record FeedIdleStrategy(BooleanSupplier isFeeding) implements IdleStrategy
{
    private static final long FEEDING_PARK_NS = 4_000_000;
    private static final long IDLE_PARK_NS = 25_000_000;

    @Override
    public void idle(final int workCount)
    {
        if (0 == workCount)
        {
            idle();
        }
    }

    @Override
    public void idle()
    {
        LockSupport.parkNanos(isFeeding.getAsBoolean() ? FEEDING_PARK_NS : IDLE_PARK_NS);
    }

    @Override
    public void reset()
    {
        // There is no state.
    }
}
