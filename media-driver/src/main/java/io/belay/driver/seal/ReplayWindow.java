package io.belay.driver.seal;

import java.util.Arrays;

/** A sliding window of the sequence numbers that one socket has received from one sender, in any order. */
final class ReplayWindow
{
    static final int LENGTH = 8_192;

    private final long[] received = new long[LENGTH / Long.SIZE];
    private long highest;

    /** Returns whether a sequence number was received. It must be less than {@link #LENGTH} behind the highest one. */
    boolean has(final long sequence)
    {
        return sequence <= highest && 0 != (received[word(sequence)] & 1L << sequence);
    }

    void add(final long sequence)
    {
        if (sequence - highest >= LENGTH)
        {
            Arrays.fill(received, 0);
            highest = sequence;
        }

        while (highest < sequence)
        {
            highest++;
            received[word(highest)] &= ~(1L << highest);
        }

        received[word(sequence)] |= 1L << sequence;
    }

    private static int word(final long sequence)
    {
        return (int)(sequence & (LENGTH - 1)) / Long.SIZE;
    }
}
