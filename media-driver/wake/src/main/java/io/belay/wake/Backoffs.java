package io.belay.wake;

import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * The idle strategies of threads that poll. They differ in how long they stay on the CPU, and then all park for 50 microseconds
 * at first and a millisecond at most. Each call returns a new strategy, for one thread.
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

    /** For threads whose CPU time is capped. */
    public static IdleStrategy parkAtOnce()
    {
        return new BackoffIdleStrategy(0, 0, PARK_NS_MIN, PARK_NS_MAX);
    }

    /** For threads that follow a stream. */
    public static IdleStrategy spinBriefly()
    {
        return new BackoffIdleStrategy(BRIEF_SPINS, BRIEF_YIELDS, PARK_NS_MIN, PARK_NS_MAX);
    }

    /** For threads that wait for a response, which a park would delay. */
    public static IdleStrategy yieldLong()
    {
        return new BackoffIdleStrategy(0, LONG_YIELDS, PARK_NS_MIN, PARK_NS_MAX);
    }
}
