package io.belay.journal.tools.read;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;

import io.belay.journal.HlcText;

/**
 * One end of a range of entries.
 *
 * @param unit what the values count.
 * @param low  the lowest value that the text denotes.
 * @param high the highest value that the text denotes: a time covers its whole millisecond, and a date its whole day.
 */
public record Bound(Unit unit, long low, long high)
{
    /** The accepted formats, for error messages and help. */
    public static final String FORMS = "1234 or seq:1234, position:7, txid:5, a time such as 2026-11-21T09:30:00Z, " +
        "'2026-11-21 09:30' or 2026-11-21 (UTC, unless a zone such as +01:00 follows), a relative time such as -1h or -90s, or " +
        "hlc:NUMBER";

    /** The unit of a bound's values. */
    public enum Unit
    {
        SEQUENCE,
        POSITION,
        TXID,
        HLC;

        /** Returns whether values of this unit are counted separately in each market. */
        public boolean isOfOneMarket()
        {
            return POSITION == this || TXID == this;
        }
    }

    /**
     * Parses a bound, resolving a relative time against the current time.
     *
     * @param text a value in one of the {@link #FORMS}.
     * @return the bound.
     * @throws IllegalArgumentException if the text has none of these formats.
     */
    public static Bound parse(final String text)
    {
        return parse(text, Instant.now());
    }

    /**
     * Parses a bound.
     *
     * @param text a value in one of the {@link #FORMS}.
     * @param now  the reference for a relative time.
     * @return the bound.
     * @throws IllegalArgumentException if the text has none of these formats.
     */
    static Bound parse(final String text, final Instant now)
    {
        try
        {
            if (text.startsWith("seq:"))
            {
                return exact(Unit.SEQUENCE, natural(text.substring(4)));
            }

            if (text.startsWith("position:"))
            {
                return exact(Unit.POSITION, natural(text.substring(9)));
            }

            if (text.startsWith("txid:"))
            {
                return exact(Unit.TXID, natural(text.substring(5)));
            }

            if (text.startsWith("hlc:"))
            {
                return exact(Unit.HLC, HlcText.parse(text.substring(4)));
            }

            final TypedTime time = TypedTime.parse(text, now);

            return null == time ? exact(Unit.SEQUENCE, natural(text)) : of(time);
        }
        catch (final NumberFormatException | DateTimeException ex)
        {
            throw new IllegalArgumentException("'" + text + "' is none of: " + FORMS, ex);
        }
    }

    private static Bound exact(final Unit unit, final long value)
    {
        return new Bound(unit, value, value);
    }

    private static Bound of(final TypedTime time)
    {
        if (time.firstMs() < 0)
        {
            throw new DateTimeException("before 1970");
        }

        return new Bound(Unit.HLC, time.firstMs() << HlcText.LOGICAL_BITS,
            (time.lastMs() << HlcText.LOGICAL_BITS) | HlcText.LOGICAL_MASK);
    }

    private static long natural(final String text)
    {
        return Long.parseUnsignedLong(text);
    }

    /**
     * Explains how a relative time, or a time without a zone, was interpreted.
     *
     * @param text   the text from which this bound was parsed.
     * @param isLast whether this is the upper bound of the range.
     * @param here   the user's time zone.
     * @return the explanation, or null for any other kind of bound.
     */
    public String reading(final String text, final boolean isLast, final ZoneId here)
    {
        return Unit.HLC == unit ? TypedTime.reading(text, (isLast ? high : low) >>> HlcText.LOGICAL_BITS, here) : null;
    }
}
