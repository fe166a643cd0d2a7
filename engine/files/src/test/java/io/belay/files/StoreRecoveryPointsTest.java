package io.belay.files;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.belay.files.cold.RecoveryPoint;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

class StoreRecoveryPointsTest
{
    private final StoreRecoveryPoints stores = new StoreRecoveryPoints(List.of(List.of("one", "two", "spare")));

    private static RecoveryPoint point(final long txid, final long timeMs, final long pendingSinceMs)
    {
        return new RecoveryPoint(RecoveryPoint.State.OK, txid, timeMs, pendingSinceMs, "");
    }

    private RecoveryPoint reportedOfOne(final RecoveryPoint one, final RecoveryPoint two)
    {
        final Map<String, RecoveryPoint> points = new TreeMap<>(Map.of("one", one, "two", two, "orders", one));
        stores.holdBack(points);
        assertEquals(two, points.get("two"));
        assertEquals(one, points.get("orders"));

        return points.get("one");
    }

    @Test
    void shouldNotReportFramesAfterTheOldestPendingEntryOfTheStore()
    {
        assertEquals(point(10, 1000, 0), reportedOfOne(point(10, 1000, 0), point(5, 900, 1500)));
        assertEquals(point(10, 1000, 1500), reportedOfOne(point(20, 2000, 0), point(5, 900, 1500)));
        assertEquals(point(20, 2000, 2500), reportedOfOne(point(30, 3000, 3100), point(6, 2400, 2500)));
        assertEquals(point(30, 3000, 0), reportedOfOne(point(30, 3000, 0), point(7, 2500, 0)));
    }

    @Test
    void shouldPromiseNoTxidThatItHasNotSeenInTime()
    {
        assertEquals(point(0, 1500, 1500), reportedOfOne(point(20, 2000, 0), point(5, 900, 1500)));
    }
}
