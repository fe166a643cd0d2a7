package io.belay.wake;

import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * Creates the idle strategies of polling threads. They differ in how long they spin or yield. After that they all park, for 50
 * microseconds at first and a millisecond at most. Each call returns a new strategy, which is not thread-safe.
 */
public final class Backoffs
{
    private static final long PARK_NS_MIN = 50_000;
    private static final long PARK_NS_MAX = 1_000_000;
    private static final int BRIEF_SPINS = 10;
    private static final int BRIEF_YIELDS = 20;
    private static final int LONG_YIELDS = 5_000;

    private Backoffs()
    {
    }

    /** Returns a strategy that parks immediately, for threads under a CPU quota. */
    public static IdleStrategy parkAtOnce()
    {
        return new BackoffIdleStrategy(0, 0, PARK_NS_MIN, PARK_NS_MAX);
    }

    /** Returns a strategy that spins and yields briefly, for threads that follow a stream. */
    public static IdleStrategy spinBriefly()
    {
        return new BackoffIdleStrategy(BRIEF_SPINS, BRIEF_YIELDS, PARK_NS_MIN, PARK_NS_MAX);
    }

    /** Returns a strategy that yields for a long time, for threads that await a response, which parking would delay. */
    public static IdleStrategy yieldLong()
    {
        return new BackoffIdleStrategy(0, LONG_YIELDS, PARK_NS_MIN, PARK_NS_MAX);
    }
}
