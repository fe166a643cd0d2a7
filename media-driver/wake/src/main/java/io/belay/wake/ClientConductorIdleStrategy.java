package io.belay.wake;

import java.util.concurrent.locks.LockSupport;

/**
 * The idle strategy of an Aeron client's conductor thread. It normally parks for a long time, because the driver rarely sends
 * anything. It parks briefly while a stream is being opened, because another thread is waiting for the result.
 */
public final class ClientConductorIdleStrategy extends TwoRateIdleStrategy
{
    private static final long OPENING_NS = 100_000_000L;
    private static final long BRIEF_NS = 1_000_000L;

    private volatile long openedNs = System.nanoTime() - OPENING_NS;
    private volatile Thread conductorThread;

    /**
     * Creates the strategy.
     *
     * @param longNs the park time while no stream is being opened.
     */
    public ClientConductorIdleStrategy(final long longNs)
    {
        super(Math.min(BRIEF_NS, longNs), longNs);
    }

    /** Wakes the conductor and switches to short parks, because a stream is being opened. Any thread may call this. */
    public void onStreamOpening()
    {
        openedNs = System.nanoTime();
        LockSupport.unpark(conductorThread);
    }

    @Override
    protected boolean isWorkExpected(final long parkNumber)
    {
        conductorThread = Thread.currentThread();

        return System.nanoTime() - openedNs < OPENING_NS;
    }
}
