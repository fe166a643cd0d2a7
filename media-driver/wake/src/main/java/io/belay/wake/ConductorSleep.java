package io.belay.wake;

import java.util.concurrent.locks.LockSupport;

/**
 * The idle strategy of an Aeron client's conductor thread. It normally parks for a long time, because the driver rarely sends
 * anything. It parks briefly while a stream is being opened, because another thread is waiting for the result.
 */
public final class ConductorSleep extends TwoRateIdleStrategy
{
    private static final long OPENING_NS = 100_000_000L;
    private static final long BRIEF_NS = 1_000_000L;

    private volatile long openedNs = System.nanoTime() - OPENING_NS;
    private volatile Thread sleeper;

    /**
     * Creates the strategy.
     *
     * @param longNs the park time while no stream is being opened.
     */
    public ConductorSleep(final long longNs)
    {
        super(Math.min(BRIEF_NS, longNs), longNs);
    }

    /** Wakes the conductor and switches to short parks, because a stream is being opened. Any thread may call this. */
    public void beBrief()
    {
        openedNs = System.nanoTime();
        LockSupport.unpark(sleeper);
    }

    @Override
    protected boolean isWorkExpected(final long parkNumber)
    {
        sleeper = Thread.currentThread();

        return System.nanoTime() - openedNs < OPENING_NS;
    }
}
