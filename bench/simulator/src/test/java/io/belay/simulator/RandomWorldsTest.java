package io.belay.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Random worlds keep every property, and a seed is always the same world. */
class RandomWorldsTest
{
    private static final int SEED_COUNT = Integer.getInteger("belay.test.seeds", 20);
    /** A world of files takes as long as about a hundred others. */
    private static final int SEEDS_PER_FILES = 10;
    private static final long FIRST_SEED = Long.getLong("belay.test.seed", 1);

    @ParameterizedTest
    @EnumSource
    void shouldKeepEveryProperty(final Mix mix)
    {
        final int count = Mix.FILES == mix ? Math.max(1, SEED_COUNT / SEEDS_PER_FILES) : SEED_COUNT;
        for (long seed = FIRST_SEED; seed < FIRST_SEED + count; seed++)
        {
            final SimRun run = SimRun.of(Schedule.of(seed, mix), false);
            assertNull(run.violation(), "seed " + seed + " of " + mix);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldRunASeedTheSameWayTwice(final Mix mix)
    {
        final int count = Mix.FILES == mix ? 1 : 3;
        for (long seed = FIRST_SEED; seed < FIRST_SEED + count; seed++)
        {
            assertEquals(hash(seed, mix), hash(seed, mix), "seed " + seed);
        }
    }

    @Test
    void shouldRunAnotherWorldWithAnotherSeed()
    {
        assertNotEquals(hash(1, Mix.CHANGES), hash(2, Mix.CHANGES));
    }

    private static long hash(final long seed, final Mix mix)
    {
        return SimRun.of(Schedule.of(seed, mix), false).hash();
    }
}
