package io.belay.kv;

import java.time.Instant;

import io.belay.support.api.PublicApi;

/**
 * Converts between store timestamps and {@link Instant}. Thread-safe.
 * <p>
 * A timestamp is a hybrid logical clock value: Unix milliseconds in the high 48 bits and a counter in the low 16 bits. Commit
 * timestamps increase strictly in commit order, like revisions in etcd, but are not consecutive. After a failover they may run up
 * to 3 s ahead of the wall clock.
 */
@PublicApi
public final class Timestamps
{
    private static final int COUNTER_BITS = 16;
    /** One second, as a difference of timestamps. */
    static final long SECOND = 1_000L << COUNTER_BITS;
    /** Unix milliseconds or microseconds that are passed by mistake are below this timestamp. */
    private static final long PLAUSIBLE_MIN = of(Instant.parse("1975-01-01T00:00:00Z"));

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

    /** Returns the timestamp, unless it is so low that it must be a Unix time. */
    static long checked(final long timestamp)
    {
        if (timestamp < PLAUSIBLE_MIN)
        {
            throw new IllegalArgumentException(timestamp + " is not a valid timestamp: for a wall-clock time, pass an Instant, " +
                "or convert it with Timestamps.of");
        }

        return timestamp;
    }

    static String text(final long timestamp)
    {
        return instant(timestamp).toString();
    }

    static long millis(final long timestamp)
    {
        return timestamp >>> COUNTER_BITS;
    }
}
