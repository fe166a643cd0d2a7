package io.belay.wake;

import java.util.concurrent.locks.LockSupport;

import org.agrona.concurrent.IdleStrategy;

/**
 * How the thread waits by which an Aeron client hears its driver: long as a rule, since it hardly ever hears anything, briefly
 * while a stream is being opened, which others wait for.
 */
public final class ConductorSleep implements IdleStrategy
{
    private static final long OPENING_NS = 100_000_000L;
    private static final long BRIEF_NS = 1_000_000L;

    private final long longNs;
    private volatile long openedNs = System.nanoTime() - OPENING_NS;
    private volatile Thread sleeper;

    /**
     * @param longNs how long it sleeps while no stream is being opened.
     */
    public ConductorSleep(final long longNs)
    {
        this.longNs = longNs;
    }

    /** From any thread: a stream is being opened. */
    public void beBrief()
    {
        openedNs = System.nanoTime();
        LockSupport.unpark(sleeper);
    }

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
        sleeper = Thread.currentThread();
        LockSupport.parkNanos(System.nanoTime() - openedNs < OPENING_NS ? Math.min(BRIEF_NS, longNs) : longNs);
    }

    @Override
    public void reset()
    {
    }
}
