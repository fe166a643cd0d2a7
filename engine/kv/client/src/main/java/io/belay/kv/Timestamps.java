package io.belay.kv;

import java.time.Instant;

/** Timestamps of a store: Unix milliseconds, and a counter in the low 16 bits. After a failover they run up to 3 s ahead. */
public final class Timestamps
{
    private static final int COUNTER_BITS = 16;

    private Timestamps()
    {
    }

    /**
     * @param time from 1970 to the year 6000.
     * @return the first timestamp of its millisecond.
     */
    public static long of(final Instant time)
    {
        if (time.isBefore(Instant.EPOCH) || time.isAfter(instant(Long.MAX_VALUE)))
        {
            throw new IllegalArgumentException(time + " is no time that a store can have");
        }

        return time.toEpochMilli() << COUNTER_BITS;
    }

    /**
     * @param timestamp of a store.
     * @return its millisecond.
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
