package io.belay.bench.flow;

import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.agrona.AsciiEncoding;

/**
 * Parses numbers as spreadsheets export them: with a decimal comma, an exponent or trailing zeros. A number that is ambiguous or
 * may have lost digits is rejected.
 */
final class SpreadsheetNumber
{
    private static final Pattern FORM = Pattern.compile("[-+\u2212]?\\d{1,18}(?:[.,](\\d{1,18}))?(?:[eE]([-+]?\\d{1,2}))?");
    private static final Pattern GROUPED =
        Pattern.compile("[-+\u2212]?\\d{1,3}(?:[., '\u00A0\u2019\u202F]\\d{3})+(?:[.,]\\d*)?");

    private static final char MINUS = '\u2212'; // The Unicode minus sign, which spreadsheets use in some locales.
    private static final int DIGITS_MAX = 18; // The number of digits that always fits in a long.

    private SpreadsheetNumber()
    {
    }

    /**
     * Parses a number as a scaled integer.
     *
     * @param text        the text to parse.
     * @param decimals    the number of digits by which the decimal point is moved to the right.
     * @param decimalsMin the number of decimals that a number with an exponent must still spell out; with fewer, it may have been
     *                    rounded.
     * @return the scaled number.
     * @throws NumberFormatException if the text is not a number.
     * @throws ArithmeticException if the number has too many decimals or is too large.
     * @throws IllegalArgumentException if the number is ambiguous; the message gives the reason.
     */
    static long parse(final String text, final int decimals, final int decimalsMin)
    {
        final long parsePlain = parsePlain(text, decimals);

        return parsePlain >= 0 ? parsePlain : parseFormatted(text, decimalsMin).movePointRight(decimals).longValueExact();
    }

    /** The allocation-free fast path for digits with an optional decimal point. Returns -1 for any other format. */
    private static long parsePlain(final String text, final int decimals)
    {
        long value = 0;
        boolean hasPoint = false;
        int missingDecimals = decimals;
        for (int i = 0; i < text.length(); i++)
        {
            final char c = text.charAt(i);
            if (c >= '0' && c <= '9' && (!hasPoint || missingDecimals > 0))
            {
                value = 10 * value + (c - '0');
                missingDecimals -= hasPoint ? 1 : 0;
            }
            else if ('.' == c && !hasPoint && decimals > 0 && i > 0 && i < text.length() - 1)
            {
                hasPoint = true;
            }
            else
            {
                return -1;
            }
        }

        return text.isEmpty() || text.length() + missingDecimals > DIGITS_MAX ? -1 :
            value * AsciiEncoding.LONG_POW_10[missingDecimals];
    }

    private static BigDecimal parseFormatted(final String text, final int decimalsMin)
    {
        if (GROUPED.matcher(text).matches())
        {
            throw new IllegalArgumentException("may contain thousands separators: save the column without them");
        }

        final Matcher parts = FORM.matcher(text);
        if (!parts.matches())
        {
            throw new NumberFormatException();
        }

        final int decimals = null == parts.group(1) ? 0 : parts.group(1).length();
        if (null != parts.group(2) && decimals - Integer.parseInt(parts.group(2)) < decimalsMin)
        {
            throw new IllegalArgumentException(
                "may have been rounded by scientific notation: save the column as plain numbers, with all digits");
        }

        return new BigDecimal(text.replace(',', '.').replace(MINUS, '-'));
    }
}
