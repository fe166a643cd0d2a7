package io.belay.replication.internal.follower;

import java.util.function.LongSupplier;

/**
 * The intervals of the follower protocol, in nanoseconds.
 *
 * @param statusIntervalNs the time between two status messages, each of which covers some of the markets.
 * @param timeout          the time after which a market's status, response or replication session counts as outdated.
 * @param retryIntervalNs  the time before a failed step is repeated.
 */
public record FollowerTiming(long statusIntervalNs, LongSupplier timeout, long retryIntervalNs)
{
    public FollowerTiming(final long statusIntervalNs, final long timeoutNs, final long retryIntervalNs)
    {
        this(statusIntervalNs, () -> timeoutNs, retryIntervalNs);
    }

    /** Returns the timeout, which grows with the number of markets. */
    public long timeoutNs()
    {
        return timeout.getAsLong();
    }
}
