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
    private final long waitNs;
    private final WaitBackoff backoff = new WaitBackoff();
    private boolean hasWorked;
    private boolean isWaiting;
    private long sinceNs;
    private long waitedNs;
    private boolean hasLostTimeSlice;

    /**
     * Creates the policy.
     *
     * @param yielding yields the CPU.
     */
    public YieldAfterWork(final NanoClock clock, final Runnable yielding)
    {
        this(clock, yielding, WAIT_NS);
    }

    /** Creates the policy for a thread whose work arrives at longer intervals, up to {@code waitNs}. */
    public YieldAfterWork(final NanoClock clock, final Runnable yielding, final long waitNs)
    {
        this.clock = clock;
        this.yielding = yielding;
        this.waitNs = waitNs;
    }

    /**
     * Returns the work count to pass to the idle strategy after a duty cycle: the actual count, or 1 to keep the thread awake.
     */
    public int afterDutyCycle(final int work)
    {
        if (isWaiting && (work > 0 || waitedNs >= waitNs || hasLostTimeSlice))
        {
            isWaiting = false;
            // A wait that is meant to be long is late only if a single yield was.
            backoff.onWaitEnded(work > 0, waitNs < WaitBackoff.LATE_NS || hasLostTimeSlice ? waitedNs : 0);
        }
        else if (hasWorked && 0 == work)
        {
            isWaiting = backoff.shouldWait();
            sinceNs = clock.nanoTime();
        }

        hasWorked = work > 0;
        if (isWaiting)
        {
            final long beforeNs = clock.nanoTime();
            yielding.run();
            final long afterNs = clock.nanoTime(); // Measured here, because the work that ends the wait may include an fsync.
            waitedNs = afterNs - sinceNs;
            hasLostTimeSlice = afterNs - beforeNs >= YieldThrottle.LATE_NS;
        }

        return isWaiting ? 1 : work;
    }

    public boolean isWaiting()
    {
        return isWaiting;
    }
}
