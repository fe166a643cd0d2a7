package io.belay.node.history;

import java.util.concurrent.TimeUnit;

/**
 * Limits the rate at which refused operator commands are logged. Any client can cause a refusal, and could otherwise push all
 * earlier events out of the log. Thread-safe.
 */
public final class RefusalRateLimiter
{
    static final int BURST = 1_000;
    /** After a burst, one refusal is logged in each such interval. */
    static final long INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    /** The time up to which the allowance has been used. */
    private long usedUntilNs;
    private long skipped;

    public RefusalRateLimiter(final long nowNs)
    {
        usedUntilNs = nowNs - BURST * INTERVAL_NS;
    }

    /** Returns the cause to log, including the number of refusals skipped since the last one, or null to skip this refusal. */
    public synchronized String admit(final String cause, final long nowNs)
    {
        final long allowanceNs = Math.min(nowNs - usedUntilNs, BURST * INTERVAL_NS);
        if (allowanceNs < INTERVAL_NS)
        {
            skipped++;
            return null;
        }

        usedUntilNs = nowNs - allowanceNs + INTERVAL_NS;
        final long count = skipped;
        skipped = 0;

        return 0 == count ? cause : (cause + " (" + count + " events of refused commands were not logged)").strip();
    }
}
