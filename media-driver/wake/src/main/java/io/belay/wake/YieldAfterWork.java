package io.belay.wake;

import org.agrona.concurrent.NanoClock;

/**
 * Keeps a thread yielding for a short time after work, as long as more work has recently tended to arrive within that time.
 * Blocking and being woken takes longer than a standby's acknowledgement, or than the next append of a client that has just
 * received its outcome.
 */
public final class YieldAfterWork
{
    static final long WAIT_NS = 210_000;

    private final NanoClock clock;
    private final Runnable yielding;
    private final WaitBackoff backoff = new WaitBackoff();
    private boolean hasWorked;
    private boolean isWaiting;
    private long sinceNs;
    private long waitedNs;

    /**
     * Creates the policy.
     *
     * @param yielding yields the CPU.
     */
    public YieldAfterWork(final NanoClock clock, final Runnable yielding)
    {
        this.clock = clock;
        this.yielding = yielding;
    }

    /**
     * Returns the work count to pass to the idle strategy after a duty cycle: the actual count, or 1 to keep the thread awake.
     */
    public int afterDutyCycle(final int work)
    {
        if (isWaiting && (work > 0 || waitedNs >= WAIT_NS))
        {
            isWaiting = false;
            backoff.onWaitEnded(work > 0, waitedNs);
        }
        else if (hasWorked && 0 == work)
        {
            isWaiting = backoff.shouldWait();
            sinceNs = clock.nanoTime();
        }

        hasWorked = work > 0;
        if (isWaiting)
        {
            yielding.run();
            waitedNs = clock.nanoTime() - sinceNs; // Measured here, because the work that ends the wait may include an fsync.
        }

        return isWaiting ? 1 : work;
    }

    public boolean isWaiting()
    {
        return isWaiting;
    }
}
