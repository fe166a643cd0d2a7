package io.belay.node.runtime;

import io.belay.replication.internal.follower.FollowerProgress;
import io.belay.sbe.repair.FollowerState;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class FollowerStalenessTest
{
    private static final long LAG_MAX = 10;

    private final FollowerProgress progress = new FollowerProgress();
    private final FollowerStaleness staleness = new FollowerStaleness(progress, () -> LAG_MAX);

    private boolean isStaleAfterResponse(final long committedPosition, final long durablePosition, final long nowNs)
    {
        progress.onState(FollowerState.FOLLOWING, "");
        progress.onResponse(committedPosition, nowNs);

        return staleness.isStale(durablePosition, nowNs);
    }

    @Test
    void shouldNotBeStaleWhileItLacksOnlyTheNewestEntries()
    {
        for (long now = 1; now < 5 * LAG_MAX; now++)
        {
            assertEquals(1 == now, isStaleAfterResponse(100 * now, 100 * now - 50, now));
        }
    }

    @Test
    void shouldBeStaleWhileItCatchesUp()
    {
        for (long now = 1; now < 5 * LAG_MAX; now++)
        {
            assertTrue(isStaleAfterResponse(1_000, now, now));
        }

        isStaleAfterResponse(1_000, 1_000, 5 * LAG_MAX);
        assertFalse(staleness.isStale(1_000, 5 * LAG_MAX));
    }

    @Test
    void shouldBecomeStaleWhenTheOwnerIsSilentOrTheLogHasDiverged()
    {
        isStaleAfterResponse(1, 1, 0);
        assertFalse(staleness.isStale(1, LAG_MAX));
        assertTrue(staleness.isStale(1, LAG_MAX + 1));

        progress.onResponse(1, LAG_MAX);
        progress.onState(FollowerState.DIVERGED, "");
        assertTrue(staleness.isStale(1, LAG_MAX));
    }
}
