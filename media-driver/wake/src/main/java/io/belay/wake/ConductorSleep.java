package io.belay.wake;

import java.util.concurrent.locks.LockSupport;

/**
 * How the thread waits by which an Aeron client hears its driver: long as a rule, since it hardly ever hears anything, briefly
 * while a stream is being opened, which others wait for.
 */
public final class ConductorSleep extends TwoRateIdleStrategy
{
    private static final long OPENING_NS = 100_000_000L;
    private static final long BRIEF_NS = 1_000_000L;

    private volatile long openedNs = System.nanoTime() - OPENING_NS;
    private volatile Thread sleeper;

    /**
     * @param longNs how long it sleeps while no stream is being opened.
     */
    public ConductorSleep(final long longNs)
    {
        super(Math.min(BRIEF_NS, longNs), longNs);
    }

    /** From any thread: a stream is being opened. */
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
