package io.belay.kv;

import java.time.Instant;

/**
 * Converts between store timestamps and {@link Instant}. Thread-safe.
 * <p>
 * A timestamp is a hybrid logical clock value: Unix milliseconds in the high 48 bits and a counter in the low 16 bits. Commit
 * timestamps increase strictly in commit order, like revisions in etcd, but are not consecutive. After a failover they may run up
 * to 3 s ahead of the wall clock.
 */
public final class Timestamps
{
    private static final int COUNTER_BITS = 16;

    private Timestamps()
    {
    }

    /**
     * Converts a wall-clock time to a timestamp.
     *
     * @param time a time from 1970 to about the year 6400.
     * @return the first timestamp of that millisecond.
     * @throws IllegalArgumentException if the time is out of range.
     */
    public static long of(final Instant time)
    {
        if (time.isBefore(Instant.EPOCH) || time.isAfter(instant(Long.MAX_VALUE)))
        {
            throw new IllegalArgumentException(time + " is outside the range of store timestamps");
        }

        return time.toEpochMilli() << COUNTER_BITS;
    }

    /**
     * Converts a timestamp to a wall-clock time, dropping the counter.
     *
     * @param timestamp a store timestamp.
     * @return the millisecond of the timestamp.
     */
    public static Instant instant(final long timestamp)
    {
        return Instant.ofEpochMilli(timestamp >>> COUNTER_BITS);
    }

    static String text(final long timestamp)
    {
        return instant(timestamp).toString();
    }
}
