package io.belay.files;

import io.belay.files.cold.CheckResult;
import io.belay.files.cold.RecoveryPoint;
import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Set;

import static org.junit.jupiter.api.Assertions.assertEquals;

class BackupStateTest
{
    private final BackupState state = new BackupState();

    private RecoveryPoint pointAt(final long nowMs, final long committedTxid)
    {
        state.problem = "";
        state.readMs = nowMs;
        final Map<String, RecoveryPoint> points =
            state.recoveryPoints(nowMs, Map.of("A", new BackedUpNode.MarketStatus(1, committedTxid)));
        state.addUnseen(points, Set.of("A"), nowMs);

        return points.get("A");
    }

    /** In apache/pulsar#7157, a reader misses a new topic. */
    @Test
    void shouldLetAMarketThatTheUploaderMissesBecomeOverdue()
    {
        assertEquals(1_000, pointAt(1_000, 5).pendingSinceMs());
        assertEquals(1_000, pointAt(900_000, 5).pendingSinceMs());
        state.add("A", true, 900_000);
        assertEquals(1_000, pointAt(901_000, 5).pendingSinceMs());
    }

    @Test
    void shouldCountANewMarketAsPendingOnlyOnceItHasFrames()
    {
        final BackupState.Market market = state.add("A", true, 1_000);
        assertEquals(RecoveryPoint.ofNewMarket(0), pointAt(500_000, 0));
        assertEquals(RecoveryPoint.ofNewMarket(500_000), pointAt(900_000, 1));
        market.lastCheck = CheckResult.unknown("the check failed");
        assertEquals(RecoveryPoint.State.UNKNOWN, pointAt(901_000, 1).state());
    }
}
