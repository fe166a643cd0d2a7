package io.belay.wake;

import org.agrona.concurrent.NanoClock;

/**
 * Keeps a thread awake for a moment after work, where more has come by then of late: falling asleep and being woken takes longer
 * than the answer of a standby, or the next append of a client that has just had its outcome.
 */
public final class YieldAfterWork
{
    static final long WAIT_NS = 210_000;

    private final NanoClock clock;
    private final Runnable yielding;
    private final WaitBackoff waits = new WaitBackoff();
    private boolean hasWorked;
    private boolean isWaiting;
    private long sinceNs;
    private long waitedNs;

    /**
     * @param yielding lets others run for a moment.
     */
    public YieldAfterWork(final NanoClock clock, final Runnable yielding)
    {
        this.clock = clock;
        this.yielding = yielding;
    }

    /** Answers what to tell the idle strategy of a duty cycle: its work, or 1 while the thread is to stay awake. */
    public int after(final int work)
    {
        if (isWaiting && (work > 0 || waitedNs >= WAIT_NS))
        {
            isWaiting = false;
            waits.ended(work > 0, waitedNs);
        }
        else if (hasWorked && 0 == work)
        {
            isWaiting = waits.isToWait();
            sinceNs = clock.nanoTime();
        }

        hasWorked = work > 0;
        if (isWaiting)
        {
            yielding.run();
            waitedNs = clock.nanoTime() - sinceNs; // Not later: the work that ends a wait may be a sync.
        }

        return isWaiting ? 1 : work;
    }

    public boolean isWaiting()
    {
        return isWaiting;
    }
}
