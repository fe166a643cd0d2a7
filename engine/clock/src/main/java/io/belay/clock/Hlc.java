package io.belay.clock;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

import io.belay.support.api.PublicApi;

/**
 * Encodes, decodes and formats the timestamps of a hybrid logical clock (HLC). A timestamp is a {@code long}, so timestamps are
 * compared as ordinary numbers. All methods are thread-safe.
 * <pre>
 *  63                                            16 15             0
 * +------------------------------------------------+----------------+
 * | milliseconds since the Unix epoch              | logical count  |
 * +------------------------------------------------+----------------+
 * </pre>
 * <p>
 * The sign bit is never set, which limits timestamps to the year 6429. The value 0 is {@link #NONE}.
 * <pre>{@code
 * long timestamp = Hlc.parse("2026-11-21T09:30:00.125Z+7");
 * Instant time = Instant.ofEpochMilli(Hlc.millis(timestamp));
 * int count = Hlc.logical(timestamp); // 7
 * }</pre>
 *
 * @see HybridLogicalClock
 */
@PublicApi
public final class Hlc
{
    /** The value that means "no timestamp". It is lower than any other timestamp. */
    public static final long NONE = 0;
    /** The highest Unix time that a timestamp can represent, in milliseconds. */
    public static final long MILLIS_MAX = (1L << 47) - 1;
    /** The highest logical count within a millisecond. */
    public static final int LOGICAL_MAX = 0xFFFF;
    /** The lowest logical count of a timestamp that is {@linkplain #isAfterJump marked as following a jump}. */
    public static final int AFTER_JUMP = 0x8000;

    private static final int LOGICAL_BITS = 16;
    private static final char LOGICAL_SIGN = '+';
    private static final DateTimeFormatter FORMAT =
        new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private Hlc()
    {
    }

    /**
     * Returns the physical part of a timestamp.
     *
     * @param hlc the timestamp.
     * @return milliseconds since the Unix epoch.
     */
    public static long millis(final long hlc)
    {
        return hlc >>> LOGICAL_BITS;
    }

    /**
     * Returns the logical part of a timestamp, which orders timestamps within one millisecond.
     *
     * @param hlc the timestamp.
     * @return the logical count, from 0 to {@link #LOGICAL_MAX}.
     */
    public static int logical(final long hlc)
    {
        return (int)(hlc & LOGICAL_MAX);
    }

    /**
     * Returns whether a frame's timestamp is marked as following a jump. The owner of a market marks a frame if its timestamps
     * have gained or lost more than about 2 ms on its monotonic clock since the last marked frame of the epoch: because its wall
     * clock was set, or because it took over another market. Some other frames are marked too. Owners of version 0.3 and earlier
     * do not mark jumps.
     *
     * @param hlc the timestamp of a frame.
     * @return true if the difference to the market's previous timestamp may not be the time that has passed.
     */
    public static boolean isAfterJump(final long hlc)
    {
        return logical(hlc) >= AFTER_JUMP;
    }

    /**
     * Builds a timestamp from its parts.
     *
     * @param millis  milliseconds since the Unix epoch, from 0 to {@link #MILLIS_MAX}.
     * @param logical the logical count, from 0 to {@link #LOGICAL_MAX}.
     * @return the timestamp.
     * @throws IllegalArgumentException if either part is out of range.
     */
    public static long of(final long millis, final int logical)
    {
        if (millis < 0 || millis > MILLIS_MAX)
        {
            throw new IllegalArgumentException("millisecond value " + millis + " is not in the range 0 to " + MILLIS_MAX);
        }

        if (logical < 0 || logical > LOGICAL_MAX)
        {
            throw new IllegalArgumentException("logical count " + logical + " is not in the range 0 to " + LOGICAL_MAX);
        }

        return (millis << LOGICAL_BITS) | logical;
    }

    /**
     * Formats a timestamp in the form that {@link #parse} accepts, for example {@code 2026-11-21T09:30:00.125Z+7}.
     *
     * @param hlc the timestamp; must not be negative.
     * @return the UTC time with milliseconds, followed by a plus sign and the logical count.
     */
    public static String toString(final long hlc)
    {
        return FORMAT.format(Instant.ofEpochMilli(millis(hlc))) + LOGICAL_SIGN + logical(hlc);
    }

    /**
     * Parses the format of {@link #toString(long)}. The logical count is optional and defaults to 0.
     *
     * @param text an ISO-8601 time in UTC with at most millisecond precision, optionally followed by {@code +logical}.
     * @return the timestamp.
     * @throws IllegalArgumentException if the text is malformed or out of range.
     */
    public static long parse(final String text)
    {
        final int sign = text.lastIndexOf('Z') + 1;
        final boolean hasLogical = sign > 0 && sign < text.length() && LOGICAL_SIGN == text.charAt(sign);
        try
        {
            final Instant instant = Instant.parse(hasLogical ? text.substring(0, sign) : text);
            final int logical = hasLogical ? parseLogical(text, sign + 1) : 0;
            if (!instant.equals(instant.truncatedTo(ChronoUnit.MILLIS)))
            {
                throw new IllegalArgumentException("timestamp '" + text + "' has more than millisecond precision");
            }

            return of(instant.toEpochMilli(), logical);
        }
        catch (final DateTimeException | ArithmeticException | NumberFormatException ex)
        {
            throw new IllegalArgumentException(
                "timestamp '" + text + "' is malformed: expected a form such as 2026-11-21T09:30:00.125Z or " +
                    "2026-11-21T09:30:00.125Z+7", ex);
        }
    }

    private static int parseLogical(final String text, final int begin)
    {
        // Integer.parseInt accepts a sign of its own, so it would accept "Z++7".
        if (begin == text.length() || !Character.isDigit(text.charAt(begin)))
        {
            throw new NumberFormatException("expected a digit after the plus sign");
        }

        return Integer.parseInt(text, begin, text.length(), 10);
    }
}
