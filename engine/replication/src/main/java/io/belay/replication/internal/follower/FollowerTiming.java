package io.belay.replication.internal.follower;

/**
 * The intervals of the follower protocol, in nanoseconds.
 *
 * @param statusIntervalNs the time between two status messages, each of which covers some of the markets.
 * @param timeoutNs        the time after which a market's status, response or replication session counts as outdated.
 * @param retryIntervalNs  the time before a failed step is repeated.
 */
public record FollowerTiming(long statusIntervalNs, long timeoutNs, long retryIntervalNs)
{
}
