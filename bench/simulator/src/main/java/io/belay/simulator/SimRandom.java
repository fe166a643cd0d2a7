package io.belay.simulator;

import java.util.List;

/**
 * The simulator's random number generator (SplitMix64). It is reseeded for each step of a schedule, so a step draws the same
 * numbers when earlier steps are removed.
 */
final class SimRandom
{
    private static final long GOLDEN_GAMMA = 0x9E37_79B9_7F4A_7C15L;

    private long state;

    SimRandom(final long seed)
    {
        seed(seed);
    }

    void seed(final long seed)
    {
        state = seed;
    }

    long nextLong()
    {
        state += GOLDEN_GAMMA;

        return mix(state);
    }

    static long mix(final long value)
    {
        final long a = (value ^ (value >>> 30)) * 0xBF58_476D_1CE4_E5B9L;
        final long b = (a ^ (a >>> 27)) * 0x94D0_49BB_1331_11EBL;

        return b ^ (b >>> 31);
    }

    long nextLong(final long bound)
    {
        return (nextLong() >>> 1) % bound;
    }

    long nextLong(final long from, final long to)
    {
        return from + nextLong(to - from);
    }

    int nextInt(final int bound)
    {
        return (int)nextLong(bound);
    }

    boolean nextBoolean()
    {
        return nextLong() < 0;
    }

    boolean oneIn(final int count)
    {
        return 0 == nextInt(count);
    }

    /** Returns a random element, or null if the list is empty. */
    <T> T any(final List<T> things)
    {
        return things.isEmpty() ? null : things.get(nextInt(things.size()));
    }
}
