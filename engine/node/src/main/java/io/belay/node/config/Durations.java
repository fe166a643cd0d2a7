package io.belay.node.config;

import java.util.concurrent.TimeUnit;

import org.agrona.AsciiEncoding;
import org.agrona.SystemUtil;

/**
 * Durations as people write them: a whole number and its unit.
 */
public final class Durations
{
    /** What a unit can be, for people. */
    public static final String UNITS = "ns, us, ms, s, m, h or d, as in 100us, 5ms or 2h";

    private Durations()
    {
    }

    /**
     * Reads a duration. A number alone is refused, for whoever left out the unit had one in mind, and hardly
     * nanoseconds; but 0 is the same in all of them.
     *
     * @param text to read.
     * @return nanoseconds.
     * @throws NumberFormatException when it is no duration.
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
            case 'm' -> longer(text, TimeUnit.MINUTES);
            case 'h' -> longer(text, TimeUnit.HOURS);
            case 'd' -> longer(text, TimeUnit.DAYS);
            default -> SystemUtil.parseDuration("duration", text);
        };
    }

    /**
     * @param ns of a duration.
     * @return what {@link #parseNs} reads as that, in the longest unit that leaves nothing over.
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

    /** Units that Agrona does not know. */
    private static long longer(final String text, final TimeUnit unit)
    {
        final long count = AsciiEncoding.parseLongAscii(text, 0, text.length() - 1);
        if (count < 0 || count > unit.convert(Long.MAX_VALUE, TimeUnit.NANOSECONDS))
        {
            throw new NumberFormatException("no time that can be measured: " + text);
        }

        return unit.toNanos(count);
    }
}
