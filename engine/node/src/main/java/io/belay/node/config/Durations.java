package io.belay.node.config;

import java.util.concurrent.TimeUnit;

import org.agrona.AsciiEncoding;
import org.agrona.SystemUtil;

/**
 * Parses and formats durations that are written as an integer and a unit.
 */
public final class Durations
{
    /** The valid units, for use in error messages. */
    public static final String UNITS = "ns, us, ms, s, m, h or d, as in 100us, 5ms or 2h";

    private Durations()
    {
    }

    /**
     * Parses a duration. A number without a unit is rejected, because the user is unlikely to mean nanoseconds. The exception is
     * 0, which is the same in every unit.
     *
     * @param text the text to parse.
     * @return the duration in nanoseconds.
     * @throws NumberFormatException if the text is not a valid duration.
     */
    public static long parseNs(final String text)
    {
        if ("0".equals(text))
        {
            return 0;
        }

        if (text.isEmpty() || Character.isDigit(text.charAt(text.length() - 1)))
        {
            throw new NumberFormatException("no unit: " + text);
        }

        return switch (text.charAt(text.length() - 1))
        {
            case 'm' -> parseLargeUnit(text, TimeUnit.MINUTES);
            case 'h' -> parseLargeUnit(text, TimeUnit.HOURS);
            case 'd' -> parseLargeUnit(text, TimeUnit.DAYS);
            default -> SystemUtil.parseDuration("duration", text);
        };
    }

    /**
     * Formats a duration so that {@link #parseNs} can parse it.
     *
     * @param ns the duration in nanoseconds.
     * @return the duration in the largest unit, up to hours, that represents it exactly.
     */
    public static String text(final long ns)
    {
        if (0 == ns)
        {
            return "0s";
        }

        return 0 == ns % TimeUnit.HOURS.toNanos(1) ? TimeUnit.NANOSECONDS.toHours(ns) + "h" :
            0 == ns % TimeUnit.MINUTES.toNanos(1) ? TimeUnit.NANOSECONDS.toMinutes(ns) + "m" : SystemUtil.formatDuration(ns);
    }

    /** Parses the units that Agrona does not support. */
    private static long parseLargeUnit(final String text, final TimeUnit unit)
    {
        final long count = AsciiEncoding.parseLongAscii(text, 0, text.length() - 1);
        if (count < 0 || count > unit.convert(Long.MAX_VALUE, TimeUnit.NANOSECONDS))
        {
            throw new NumberFormatException("duration out of range: " + text);
        }

        return unit.toNanos(count);
    }
}
