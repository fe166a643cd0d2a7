package io.belay.journal.tools.read;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;

import io.belay.journal.HlcText;

/**
 * One end of a range of entries.
 *
 * @param unit what is counted.
 * @param low  the first value that the text can mean.
 * @param high the last value that the text can mean: a time stands for the whole of its millisecond, a date for its day.
 */
public record Bound(Unit unit, long low, long high)
{
    /** The forms, for messages and help. */
    public static final String FORMS = "1234 or seq:1234, position:7, txid:5, a time as 2026-11-21T09:30:00Z, " +
        "'2026-11-21 09:30' or 2026-11-21 (UTC, unless a zone as +01:00 follows), -1h or -90s for so long ago, or hlc:NUMBER";

    /** What a bound counts. */
    public enum Unit
    {
        SEQUENCE,
        POSITION,
        TXID,
        HLC;

        /** Whether each market counts for itself. */
        public boolean isOfOneMarket()
        {
            return POSITION == this || TXID == this;
        }
    }

    /**
     * Reads a bound that is typed now.
     *
     * @param text in one of the {@link #FORMS}.
     * @return the bound.
     * @throws IllegalArgumentException when it has another form.
     */
    public static Bound parse(final String text)
    {
        return parse(text, Instant.now());
    }

    /**
     * Reads a bound.
     *
     * @param text in one of the {@link #FORMS}.
     * @param now  for those that are so long ago.
     * @return the bound.
     * @throws IllegalArgumentException when it has another form.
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
     * @param text   that was typed for it.
     * @param isLast whether the range ends with it.
     * @param here   zone of whoever has typed it.
     * @return how a time without a zone was understood; null for all else.
     */
    public String reading(final String text, final boolean isLast, final ZoneId here)
    {
        return Unit.HLC == unit ? TypedTime.reading(text, (isLast ? high : low) >>> HlcText.LOGICAL_BITS, here) : null;
    }
}
