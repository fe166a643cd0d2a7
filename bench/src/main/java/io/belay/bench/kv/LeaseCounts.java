package io.belay.bench.kv;

import io.belay.kv.ReplicaStatistics;
import io.belay.kv.Statistic;

/**
 * Counts of linearizable reads, as the replicas of a store report them.
 *
 * @param hits   the reads that were served under a read lease.
 * @param misses the reads that needed a read barrier in the log.
 */
public record LeaseCounts(long hits, long misses)
{
    /** No reads. */
    public static final LeaseCounts NONE = new LeaseCounts(0, 0);

    /** Returns the counts of a replica, or null if the argument is null or does not have them. */
    public static LeaseCounts of(final ReplicaStatistics replica)
    {
        if (null == replica || replica.get(Statistic.LEASE_HITS).isEmpty() || replica.get(Statistic.LEASE_MISSES).isEmpty())
        {
            return null;
        }

        return new LeaseCounts(
            replica.get(Statistic.LEASE_HITS).orElseThrow(), replica.get(Statistic.LEASE_MISSES).orElseThrow());
    }

    public LeaseCounts plus(final LeaseCounts other)
    {
        return new LeaseCounts(hits + other.hits, misses + other.misses);
    }

    LeaseCounts minus(final LeaseCounts other)
    {
        return new LeaseCounts(hits - other.hits, misses - other.misses);
    }

    public long total()
    {
        return hits + misses;
    }

    /** Returns the share of hits in percent, or NaN if there was no read. */
    public double hitPercent()
    {
        return 100.0 * hits / total();
    }
}
