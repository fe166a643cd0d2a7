package io.belay.bench.report;

import java.util.Locale;

/**
 * Formats numbers for display, with three significant digits and a unit.
 */
final class NumberText
{
    private static final double US_NS = 1e3;
    private static final double MS_NS = 1e6;
    private static final double S_NS = 1e9;

    private NumberText()
    {
    }

    /** Formats a duration: 850 ns, 93.4 µs, 1.52 ms, 12.0 s. */
    static String time(final double ns)
    {
        if (Double.isNaN(ns))
        {
            return "–";
        }

        if (ns < US_NS)
        {
            return String.format(Locale.ROOT, "%.0f ns", ns);
        }

        if (ns < 0.9995 * MS_NS)
        {
            return digits(ns / US_NS) + " µs";
        }

        return ns < 0.9995 * S_NS ? digits(ns / MS_NS) + " ms" : digits(ns / S_NS) + " s";
    }

    /** Formats a rate per second: 940, 12,300, 1.25 M. */
    static String rate(final double perSecond)
    {
        if (Double.isNaN(perSecond))
        {
            return "–";
        }

        if (perSecond >= 999_500)
        {
            return digits(perSecond / 1e6) + " M";
        }

        final double unit = perSecond >= 1000 ? Math.pow(10, Math.floor(Math.log10(perSecond)) - 2) : 1;

        return String.format(Locale.ROOT, "%,.0f", Math.round(perSecond / unit) * unit);
    }

    /** Formats a number without a unit, such as a ratio: 0.83, 1.32, 15.4, 3,120. */
    static String number(final double value)
    {
        return Double.isNaN(value) ? "–" : digits(value);
    }

    /** Formats a number with its unit. The unit "x" denotes a ratio. */
    static String withUnit(final double value, final String unit)
    {
        return number(value) + ("x".equals(unit) ? " ×" : null == unit || unit.isEmpty() ? "" : " " + unit);
    }

    /** Formats a fraction as a percentage: 8 %. */
    static String percent(final double share)
    {
        if (Double.isNaN(share))
        {
            return "–";
        }

        return String.format(Locale.ROOT, Math.abs(share) < 0.0995 && 0 != share ? "%.1f %%" : "%.0f %%", share * 100);
    }

    /** Removes trailing zeros from the fractional part, keeping the unit. */
    static String trimmed(final String figure)
    {
        return figure.replaceFirst("(\\.\\d*?)0+(?=\\D|$)", "$1").replaceFirst("\\.(?=\\D|$)", "");
    }

    private static String digits(final double value)
    {
        final double size = Math.abs(value);
        final String format = size < 9.995 ? "%,.2f" : size < 99.95 ? "%,.1f" : "%,.0f";

        return String.format(Locale.ROOT, format, value);
    }
}
