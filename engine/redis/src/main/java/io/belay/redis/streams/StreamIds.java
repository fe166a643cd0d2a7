package io.belay.redis.streams;

import io.belay.redis.command.CommandException;
import java.time.Instant;

/** Converts between the timestamps of frames and stream ids, which both consist of a millisecond and a counter. */
final class StreamIds
{
    /** Above every timestamp, and still safe to increment. */
    static final long MAX = Long.MAX_VALUE - 1;

    private static final int COUNTER_BITS = 16;
    private static final long COUNTER_MAX = (1 << COUNTER_BITS) - 1;
    private static final long MILLIS_MAX = (MAX >>> COUNTER_BITS) - 1;

    private StreamIds()
    {
    }

    static String text(final long timestamp)
    {
        return (timestamp >>> COUNTER_BITS) + "-" + (timestamp & COUNTER_MAX);
    }

    /** Returns the lowest timestamp of a millisecond. */
    static long firstOf(final long millis)
    {
        return millis << COUNTER_BITS;
    }

    static Instant time(final long timestamp)
    {
        return Instant.ofEpochMilli(timestamp >>> COUNTER_BITS);
    }

    /** Returns the highest timestamp that is at most the id. An id without a counter has the lowest or the highest one. */
    static long floor(final String id, final boolean isCounterHighest)
    {
        final int dash = id.indexOf('-');
        final long millis = part(dash < 0 ? id : id.substring(0, dash), MILLIS_MAX + 1);
        final long counter = dash >= 0 ? part(id.substring(dash + 1), COUNTER_MAX) : isCounterHighest ? COUNTER_MAX : 0;
        return millis > MILLIS_MAX ? MAX : (millis << COUNTER_BITS) | counter;
    }

    /** Returns the lowest timestamp that is at least the id. An id without a counter has the lowest or the highest one. */
    static long ceiling(final String id, final boolean isCounterHighest)
    {
        final long floor = floor(id, isCounterHighest);
        final int dash = id.indexOf('-');
        return (dash < 0 ? isCounterHighest : part(id.substring(dash + 1), COUNTER_MAX + 1) > COUNTER_MAX) ? floor + 1 : floor;
    }

    private static long part(final String text, final long max)
    {
        try
        {
            final long value = Long.parseUnsignedLong(text);
            return Long.compareUnsigned(value, max) > 0 ? max : value;
        }
        catch (final NumberFormatException ex)
        {
            throw new CommandException("ERR Invalid stream ID specified as stream command argument");
        }
    }
}
