package io.belay.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.belay.files.cold.RecoveryPoint;
import io.belay.files.internal.StorePoints;
import io.belay.files.store.SegmentStore;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

class StoreRecoveryPointsTest implements StorePoints
{
    private static final long INTERVAL_NS = 100;

    private final StoreRecoveryPoints store = new StoreRecoveryPoints(this, INTERVAL_NS);
    private RecoveryPoint inColdTier;
    private int searchCount;
    private int mergeCount;

    @Override
    public List<String> markets()
    {
        return List.of("one", "elsewhere");
    }

    @Override
    public Map<String, RecoveryPoint> find(final SegmentStore objects) throws IOException
    {
        searchCount++;
        if (searchCount <= mergeCount)
        {
            throw new NoSuchFileException(searchCount + ".rest");
        }

        if (null == inColdTier)
        {
            throw new IOException("no access");
        }

        return Map.of("one", inColdTier);
    }

    private static RecoveryPoint point(final long txid, final long pendingSinceMs)
    {
        return new RecoveryPoint(RecoveryPoint.State.OK, txid, 100 * txid, pendingSinceMs, "");
    }

    private RecoveryPoint reported(final RecoveryPoint own)
    {
        final Map<String, RecoveryPoint> points = new TreeMap<>(Map.of("one", own, "orders", own));
        store.holdBack(points);
        assertEquals(own, points.get("orders"));

        return points.get("one");
    }

    private RecoveryPoint updated(final RecoveryPoint own, final long nowNs) throws IOException
    {
        store.update(null, Map.of("one", own), nowNs);

        return reported(own);
    }

    @Test
    void shouldFollowTheUploadsOfOtherMachinesOnlyWhileFramesAreLeftOut() throws IOException
    {
        inColdTier = point(10, 1100);
        assertEquals(point(10, 1100), updated(point(20, 2100), 0));
        inColdTier = point(20, 0);
        assertEquals(point(10, 1100), updated(point(20, 0), INTERVAL_NS - 1));
        assertEquals(point(20, 0), updated(point(20, 0), INTERVAL_NS));
        assertEquals(point(20, 2100), updated(point(20, 2100), 9 * INTERVAL_NS));
        assertEquals(2, searchCount);
    }

    @Test
    void shouldSearchAgainWhenAnotherMachineMergesAListedObject() throws IOException
    {
        inColdTier = point(10, 0);
        mergeCount = 2;

        assertEquals(point(10, 0), updated(point(10, 0), 0));
    }

    @Test
    void shouldCountUploadsAsPendingWhileASearchIsSlow() throws IOException
    {
        inColdTier = point(10, 0);
        updated(point(10, 0), 0);
        assertEquals(point(10, 2000), reported(point(20, 2100)));
        assertEquals(point(10, 2000), reported(point(90, 9100)));

        inColdTier = point(90, 0);
        assertEquals(point(90, 0), updated(point(90, 0), INTERVAL_NS));
        assertEquals(point(90, 9500), reported(point(95, 0)));
    }

    @Test
    void shouldSearchTwicePerIntervalHoweverManyUploadsThereAre() throws IOException
    {
        for (long nowNs = 0; nowNs < INTERVAL_NS; nowNs++)
        {
            inColdTier = point(1 + nowNs, 0);
            updated(inColdTier, nowNs);
        }

        assertEquals(2, searchCount);
    }

    @Test
    void shouldReportNoTxidThatItHasNotFound() throws IOException
    {
        assertEquals(RecoveryPoint.State.UNKNOWN, reported(point(10, 0)).state());
        assertEquals(0, reported(point(10, 0)).pendingSinceMs()); // An idle store has nothing pending after a restart.
        inColdTier = point(10, 0);
        assertEquals(point(10, 0), updated(point(10, 0), 0));
        assertEquals(point(10, 2000), reported(point(20, 0)));

        inColdTier = null;
        assertThrows(IOException.class, () -> updated(point(20, 0), INTERVAL_NS));
        assertEquals(RecoveryPoint.State.UNKNOWN, reported(point(20, 0)).state());
        assertEquals(10, reported(point(20, 0)).txid());
        inColdTier = point(20, 0);
        assertEquals(point(20, 0), updated(point(20, 0), INTERVAL_NS + 1));
    }
}
