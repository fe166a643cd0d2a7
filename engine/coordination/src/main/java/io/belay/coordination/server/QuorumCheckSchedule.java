package io.belay.coordination.server;

import java.util.concurrent.TimeUnit;

/**
 * Decides when the {@link CoordinatorQuorumMonitor} checks again. After an election, a coordinator is behind only for a moment,
 * so a new problem is checked again soon. The interval then doubles until it is the normal one.
 */
final class QuorumCheckSchedule
{
    private static final long INTERVAL_NS_MIN = TimeUnit.SECONDS.toNanos(1);
    private static final long INTERVAL_NS_MAX = TimeUnit.SECONDS.toNanos(10);
    private static final long DELAY_NS_MAX = TimeUnit.SECONDS.toNanos(5);

    private long intervalNs = INTERVAL_NS_MAX;
    private long dueNs;

    QuorumCheckSchedule(final long nowNs)
    {
        dueNs = nowNs;
    }

    /** Returns whether a check is due, which then counts as started. */
    boolean tryStart(final long nowNs)
    {
        if (nowNs - dueNs < 0)
        {
            return false;
        }

        intervalNs = Math.min(2 * intervalNs, INTERVAL_NS_MAX);
        dueNs = nowNs + intervalNs;

        return true;
    }

    /** Returns whether the next check can still give way to other work. */
    boolean mayWait(final long nowNs)
    {
        return nowNs - dueNs < DELAY_NS_MAX;
    }

    void onNewProblem(final long nowNs)
    {
        intervalNs = INTERVAL_NS_MIN;
        dueNs = nowNs + intervalNs;
    }
}
