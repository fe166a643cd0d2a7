package io.belay.replication.term;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OwnerLivenessTrackerTest
{
    private static final int OWNER = 1;
    private static final int ABSENT = 2;

    /** With a heartbeat interval of 5 ms, the ticks exceed 31 bits after a month. */
    @ParameterizedTest
    @ValueSource(longs = { 0, Integer.MAX_VALUE - 2, (1L << 32) - 3 })
    void shouldTrackOwnersAfterAnyUptime(final long elapsedTicks)
    {
        final OwnerLivenessTracker tracker = new OwnerLivenessTracker(elapsedTicks);

        for (int i = 1; i <= 5; i++)
        {
            tracker.onHeartbeat(OWNER);
            assertTrue(tracker.tryBeginProbe(OWNER));
            assertFalse(tracker.tryBeginProbe(OWNER));
            tracker.tick();

            assertEquals(1, tracker.ticksSinceHeard(OWNER));
            assertEquals(elapsedTicks + i, tracker.ticksSinceHeard(ABSENT));
        }
    }
}
