package io.belay.redis.resp;

/** Parses integers as strictly as Redis does: without a plus sign, leading zeros or spaces. */
public final class Integers
{
    private static final int LENGTH_MAX = 20;

    private Integers()
    {
    }

    /**
     * Parses a signed 64-bit decimal integer.
     *
     * @throws NumberFormatException if the bytes from {@code from} up to {@code to} are anything else.
     */
    public static long parse(final byte[] text, final int from, final int to)
    {
        final boolean isNegative = from < to && '-' == text[from];
        final int first = isNegative ? from + 1 : from;
        if (first == to || to - from > LENGTH_MAX || ('0' == text[first] && to - from > 1))
        {
            throw new NumberFormatException();
        }

        long negated = 0; // The negative range is larger by one.
        for (int i = first; i < to; i++)
        {
            final int digit = text[i] - '0';
            if (digit < 0 || digit > 9 || negated < (Long.MIN_VALUE + digit) / 10)
            {
                throw new NumberFormatException();
            }

            negated = 10 * negated - digit;
        }

        if (!isNegative && Long.MIN_VALUE == negated)
        {
            throw new NumberFormatException();
        }

        return isNegative ? negated : -negated;
    }
}
