package io.belay.clock;

import java.util.Arrays;
import java.util.function.Consumer;

import io.belay.support.api.PublicApi;

/**
 * A log-linear histogram of durations, with eight buckets per power of two. Not thread-safe. Recording takes constant time and
 * does not allocate.
 * <p>
 * A reported percentile is never lower than the true value. Between about 1 microsecond and 34 seconds it is at most 12.5 %
 * higher; shorter durations share the first bucket, and longer ones share the last. The maximum and the sum are exact.
 * <pre>{@code
 * TimeBuckets latencies = new TimeBuckets();
 * latencies.record(System.nanoTime() - startNs);
 * long p99Ns = latencies.percentileNs(99);
 * }</pre>
 */
@PublicApi
public final class TimeBuckets
{
    private static final int SUB_BUCKET_BITS = 3;
    private static final int SUB_BUCKETS = 1 << SUB_BUCKET_BITS;
    private static final int LOWEST_BIT = 10;
    private static final int HIGHEST_BIT = 35;
    private static final int LENGTH = (HIGHEST_BIT - LOWEST_BIT) * SUB_BUCKETS + 2;

    private final int[] counts = new int[LENGTH];
    private long count;
    private long maxNs;
    private long sumNs;

    /**
     * Records one duration.
     *
     * @param durationNs the duration in nanoseconds; a negative value counts as 0.
     */
    public void record(final long durationNs)
    {
        record(durationNs, 1);
    }

    /**
     * Records several occurrences of the same duration.
     *
     * @param durationNs the duration in nanoseconds; a negative value counts as 0.
     * @param times      the number of occurrences.
     */
    public void record(final long durationNs, final int times)
    {
        counts[indexOf(durationNs)] += times;
        count += times;
        sumNs += Math.max(0, durationNs) * times;
        if (durationNs > maxNs)
        {
            maxNs = durationNs;
        }
    }

    /**
     * Adds all values of another histogram to this one.
     *
     * @param other the histogram to add; it is not modified.
     */
    public void add(final TimeBuckets other)
    {
        for (int i = 0; i < LENGTH; i++)
        {
            counts[i] += other.counts[i];
        }

        count += other.count;
        sumNs += other.sumNs;
        maxNs = Math.max(maxNs, other.maxNs);
    }

    /**
     * Discards all recorded values.
     */
    public void reset()
    {
        if (count > 0)
        {
            Arrays.fill(counts, 0);
            count = 0;
            maxNs = 0;
            sumNs = 0;
        }
    }

    /**
     * Returns the number of durations recorded since the last reset.
     */
    public long count()
    {
        return count;
    }

    /**
     * Returns the longest duration recorded since the last reset in nanoseconds, or 0 if there is none.
     */
    public long maxNs()
    {
        return maxNs;
    }

    /**
     * Returns the duration that the given percentage of the recorded values did not exceed.
     *
     * @param percent greater than 0 and at most 100.
     * @return the duration in nanoseconds, or 0 if nothing was recorded.
     */
    public long percentileNs(final double percent)
    {
        if (0 == count)
        {
            return 0;
        }

        final long rank = Math.max(1, (long)Math.ceil(count * percent / 100));
        long cumulativeCount = 0;
        for (int i = 0; i < LENGTH; i++)
        {
            cumulativeCount += counts[i];
            if (cumulativeCount >= rank)
            {
                return Math.min(maxNs, upperBoundNs(i));
            }
        }

        return maxNs;
    }

    /**
     * Returns the sum of the durations recorded since the last reset, in nanoseconds.
     */
    public long sumNs()
    {
        return sumNs;
    }

    /**
     * Returns the number of recorded durations that are at most the given bound.
     *
     * @param boundNs the bound in nanoseconds. It is rounded up to the end of its bucket, so the result is exact for the powers
     *                of two from 2<sup>10</sup> to 2<sup>35</sup>.
     * @return the cumulative count.
     */
    public long countUpTo(final long boundNs)
    {
        long cumulativeCount = 0;
        for (int i = indexOf(boundNs); i >= 0; i--)
        {
            cumulativeCount += counts[i];
        }

        return cumulativeCount;
    }

    private static int indexOf(final long durationNs)
    {
        if (durationNs <= 1L << LOWEST_BIT)
        {
            return 0;
        }

        final long below = durationNs - 1; // A bucket includes its upper bound.
        final int bit = Long.SIZE - 1 - Long.numberOfLeadingZeros(below);
        if (bit >= HIGHEST_BIT)
        {
            return LENGTH - 1;
        }

        final int sub = (int)(below >>> (bit - SUB_BUCKET_BITS)) & (SUB_BUCKETS - 1);

        return (bit - LOWEST_BIT) * SUB_BUCKETS + sub + 1;
    }

    private static long upperBoundNs(final int index)
    {
        if (0 == index)
        {
            return 1L << LOWEST_BIT;
        }

        if (LENGTH - 1 == index)
        {
            return Long.MAX_VALUE;
        }

        final int bit = LOWEST_BIT + (index - 1) / SUB_BUCKETS;
        final int sub = (index - 1) % SUB_BUCKETS;

        return (1L << bit) + ((sub + 1L) << (bit - SUB_BUCKET_BITS));
    }

    /** Lists the objects that {@link #record} touches, for a caller that keeps them together in the heap. */
    public void listHotObjects(final Consumer<Object> list)
    {
        list.accept(this);
        list.accept(counts);
    }
}
