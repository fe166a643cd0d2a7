package io.belay.driver.seal;

import java.util.Arrays;

/** Which of a sender's latest datagrams have come to one socket. They may come out of order. */
final class ReplayWindow
{
    static final int LENGTH = 8_192;

    private final long[] seen = new long[LENGTH / Long.SIZE];
    private long highest;

    /** Of a count that is less than the window's length behind the highest one. */
    boolean has(final long count)
    {
        return count <= highest && 0 != (seen[word(count)] & 1L << count);
    }

    void add(final long count)
    {
        if (count - highest >= LENGTH)
        {
            Arrays.fill(seen, 0);
            highest = count;
        }

        while (highest < count)
        {
            highest++;
            seen[word(highest)] &= ~(1L << highest);
        }

        seen[word(count)] |= 1L << count;
    }

    private static int word(final long count)
    {
        return (int)(count & (LENGTH - 1)) / Long.SIZE;
    }
}
