package io.belay.bench.load;

/**
 * The send schedule of an open loop. Not thread-safe.
 */
interface Arrivals
{
    /**
     * Returns a request's scheduled send time, in nanoseconds since the start of the load.
     *
     * @param index the request's index, starting at 0. Callers use ascending indexes.
     */
    long dueNs(long index);

    /** Returns a schedule with the given average rate, in evenly spaced bursts of the given size. */
    static Arrivals even(final double ratePerSecond, final int burst)
    {
        final double intervalNs = 1e9 / ratePerSecond;

        return (index) -> (long)((index - index % burst) * intervalNs);
    }

    /** Returns a schedule that repeats the given times. Repetitions are separated by the mean interval. */
    static Arrivals repeated(final long[] timesNs, final double speed)
    {
        final int count = timesNs.length;
        final double roundNs = (timesNs[count - 1] - timesNs[0]) * (count / Math.max(1.0, count - 1.0));

        return (index) ->
        {
            final long repeats = index / count;

            return (long)((repeats * roundNs + timesNs[(int)(index % count)] - timesNs[0]) / speed);
        };
    }
}
