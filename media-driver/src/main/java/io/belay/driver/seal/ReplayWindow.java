package io.belay.driver.seal;

import java.util.Arrays;

/** A sliding window of the sequence numbers that one socket has received from one sender, in any order. */
final class ReplayWindow
{
    static final int LENGTH = 8_192;

    private final long[] seen = new long[LENGTH / Long.SIZE];
    private long highest;

    /** Returns whether a sequence number was received. It must be less than {@link #LENGTH} behind the highest one. */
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
