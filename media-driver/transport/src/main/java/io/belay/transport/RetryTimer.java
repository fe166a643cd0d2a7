package io.belay.transport;

import java.util.concurrent.TimeUnit;

/**
 * Decides when a client sends, or resends, a request that has no response yet. A new request is due immediately, and stays due
 * until a stream accepts it. After that it is due once per interval, because a busy server drops requests. Not thread-safe.
 */
public final class RetryTimer
{
    private static final long DEFAULT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final long intervalNs;
    private boolean isWaiting;
    private long dueNs;

    /** Creates a timer with an interval of 100 ms, for requests whose duplicates are cheap to serve. */
    public RetryTimer()
    {
        this(DEFAULT_INTERVAL_NS);
    }

    /** Creates a timer with the given interval between attempts, in nanoseconds. */
    public RetryTimer(final long intervalNs)
    {
        this.intervalNs = intervalNs;
    }

    /** Begins a new request. */
    public void reset()
    {
        isWaiting = false;
    }

    /** Returns whether the request should be offered now. */
    public boolean isDue(final long nowNs)
    {
        return !isWaiting || nowNs - dueNs >= 0;
    }

    /** Records that a stream has accepted the request. */
    public void onSent(final long nowNs)
    {
        dueAt(nowNs + intervalNs);
    }

    /** Sets the time of the next attempt, regardless of the interval. */
    public void dueAt(final long timeNs)
    {
        isWaiting = true;
        dueNs = timeNs;
    }
}
