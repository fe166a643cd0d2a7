package io.belay.bench.flow;

/**
 * The SplitMix64 random number generator. Its output depends only on the seed and not on the Java release, so runs are
 * reproducible everywhere.
 */
final class SplitMix
{
    private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;
    private static final double TWO_TO_MINUS_53 = 0x1.0p-53;

    private long state;

    SplitMix(final long seed)
    {
        state = seed;
    }

    long next()
    {
        state += GOLDEN_GAMMA;
        long z = state;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;

        return z ^ (z >>> 31);
    }

    /** Returns a number from 0 (inclusive) to the bound (exclusive). The modulo bias is negligible for order flows. */
    int below(final int bound)
    {
        return (int)Long.remainderUnsigned(next() >>> 16, bound);
    }

    /** Returns an exponentially distributed number. Uses StrictMath, so that the result is identical on all platforms. */
    double exponential(final double mean)
    {
        return -mean * StrictMath.log(1.0 - (next() >>> 11) * TWO_TO_MINUS_53);
    }
}
