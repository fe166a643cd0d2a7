package io.belay.wire;

import java.util.stream.LongStream;

/** Scales the number of seeds or rounds of a test with the level of the run. */
public final class TestLevel
{
    private TestLevel()
    {
    }

    /** Returns the count for {@code scripts/test}, for {@code --all} or for {@code --soak}. */
    public static int count(final int byDefault, final int all, final int soak)
    {
        if (Boolean.getBoolean("belay.test.soak"))
        {
            return soak;
        }

        return Boolean.getBoolean("belay.test.all") ? all : byDefault;
    }

    /** Returns as many consecutive seeds as {@link #count} selects. */
    public static LongStream seeds(final long first, final int byDefault, final int all, final int soak)
    {
        return LongStream.range(first, first + count(byDefault, all, soak));
    }
}
