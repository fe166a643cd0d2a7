package io.belay.bench.book;

/**
 * Hashes a sequence of numbers into 64 bits. Not cryptographic: equal states have equal hashes, and states that differ in a
 * single bit almost certainly have different ones.
 */
final class StateHash
{
    private static final long SEED = 0x243F6A8885A308D3L;

    private long hash = SEED;

    StateHash begin()
    {
        hash = SEED;

        return this;
    }

    /** Adds a number to the hash. The order of the numbers matters. */
    StateHash add(final long value)
    {
        hash = mix(hash ^ mix(value + SEED)) + 0x9E3779B97F4A7C15L;

        return this;
    }

    long value()
    {
        return mix(hash);
    }

    private static long mix(final long value)
    {
        long z = value;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;

        return z ^ (z >>> 31);
    }
}
