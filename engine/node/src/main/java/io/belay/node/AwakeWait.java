package io.belay.node;

import org.agrona.concurrent.NanoClock;

/**
 * Keeps a thread awake for a moment after work, where more has come by then of late: falling asleep and being woken takes longer
 * than the answer of a standby, or the next append of a client that has just had its outcome.
 */
final class AwakeWait
{
    static final long WAIT_NS = 60_000;
    private static final int SKIPS_MAX = 255;

    private final NanoClock clock;
    private final Runnable yielding;
    private boolean hasWorked;
    private boolean isWaiting;
    private long sinceNs;
    /** So many times the thread sleeps at once after a wait in vain. */
    private int skips;
    private int skipsLeft;

    /**
     * @param yielding lets others run for a moment.
     */
    AwakeWait(final NanoClock clock, final Runnable yielding)
    {
        this.clock = clock;
        this.yielding = yielding;
    }

    /** Answers what to tell the idle strategy of a duty cycle: its work, or 1 while the thread is to stay awake. */
    int after(final int work)
    {
        if (work > 0)
        {
            skips = isWaiting ? 0 : skips;
            isWaiting = false;
            hasWorked = true;

            return work;
        }

        if (hasWorked)
        {
            hasWorked = false;
            isWaiting = 0 == skipsLeft;
            skipsLeft = Math.max(0, skipsLeft - 1);
            sinceNs = clock.nanoTime();
        }
        else if (isWaiting && clock.nanoTime() - sinceNs >= WAIT_NS)
        {
            isWaiting = false;
            skips = Math.min(2 * skips + 1, SKIPS_MAX);
            skipsLeft = skips;
        }

        if (isWaiting)
        {
            yielding.run();
        }

        return isWaiting ? 1 : 0;
    }
}
