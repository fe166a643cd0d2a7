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
public record RangeBound(Unit unit, long low, long high)
{
    /** The accepted formats, for error messages and help. */
    public static final String FORMATS = "1234 or seq:1234, position:7, txid:5, a time such as 2026-11-21T09:30:00Z, " +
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
        public boolean isPerMarket()
        {
            return POSITION == this || TXID == this;
        }
    }

    /**
     * Parses a bound, resolving a relative time against the current time.
     *
     * @param text a value in one of the {@link #FORMATS}.
     * @return the bound.
     * @throws IllegalArgumentException if the text has none of these formats.
     */
    public static RangeBound parse(final String text)
    {
        return parse(text, Instant.now());
    }

    /**
     * Parses a bound.
     *
     * @param text a value in one of the {@link #FORMATS}.
     * @param now  the reference for a relative time.
     * @return the bound.
     * @throws IllegalArgumentException if the text has none of these formats.
     */
    static RangeBound parse(final String text, final Instant now)
    {
        try
        {
            if (text.startsWith("seq:"))
            {
                return exact(Unit.SEQUENCE, parseUnsigned(text.substring(4)));
            }

            if (text.startsWith("position:"))
            {
                return exact(Unit.POSITION, parseUnsigned(text.substring(9)));
            }

            if (text.startsWith("txid:"))
            {
                return exact(Unit.TXID, parseUnsigned(text.substring(5)));
            }

            if (text.startsWith("hlc:"))
            {
                return exact(Unit.HLC, HlcText.parse(text.substring(4)));
            }

            final TimeArgument time = TimeArgument.parse(text, now);

            return null == time ? exact(Unit.SEQUENCE, parseUnsigned(text)) : of(time);
        }
        catch (final NumberFormatException | DateTimeException ex)
        {
            throw new IllegalArgumentException("'" + text + "' is none of: " + FORMATS, ex);
        }
    }

    private static RangeBound exact(final Unit unit, final long value)
    {
        return new RangeBound(unit, value, value);
    }

    private static RangeBound of(final TimeArgument time)
    {
        if (time.firstMs() < 0)
        {
            throw new DateTimeException("before 1970");
        }

        return new RangeBound(Unit.HLC, time.firstMs() << HlcText.LOGICAL_BITS,
            (time.lastMs() << HlcText.LOGICAL_BITS) | HlcText.LOGICAL_MASK);
    }

    private static long parseUnsigned(final String text)
    {
        return Long.parseUnsignedLong(text);
    }

    /**
     * Explains how a relative time, or a time without a zone, was interpreted.
     *
     * @param text   the text from which this bound was parsed.
     * @param isLast whether this is the upper bound of the range.
     * @param localZone   the user's time zone.
     * @return the explanation, or null for any other kind of bound.
     */
    public String explainTime(final String text, final boolean isLast, final ZoneId localZone)
    {
        return Unit.HLC == unit ? TimeArgument.explain(text, (isLast ? high : low) >>> HlcText.LOGICAL_BITS, localZone) : null;
    }
}
