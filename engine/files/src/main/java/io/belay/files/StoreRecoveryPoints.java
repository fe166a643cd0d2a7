package io.belay.files;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

import io.belay.files.cold.RecoveryPoint;

/**
 * Holds back the recovery points of a sharded store's markets. A rebuild leaves out the frames that depend on a frame which
 * another market has yet to upload, so only the frames from before the store's oldest pending entry are certain. Finding the
 * exact point would mean reading the logs back after every upload.
 */
final class StoreRecoveryPoints
{
    private static final int UPLOADS_MAX = 10_000;

    private final Collection<List<String>> stores;
    /** For each market, the txids that its uploads have reached, by the time of their last entry. */
    private final Map<String, NavigableMap<Long, Long>> uploads = new HashMap<>();

    /** @param stores the markets of each store. */
    StoreRecoveryPoints(final Collection<List<String>> stores)
    {
        this.stores = stores;
    }

    /** Replaces the points of the markets that are ahead of their store. */
    void holdBack(final Map<String, RecoveryPoint> points)
    {
        for (final List<String> markets : stores)
        {
            final long pendingSinceMs = markets.stream().map(points::get).filter(Objects::nonNull)
                .mapToLong(RecoveryPoint::pendingSinceMs).filter((ms) -> ms > 0).min().orElse(Long.MAX_VALUE);
            markets.forEach((market) -> points.computeIfPresent(
                market, (same, point) -> RecoveryPoint.State.OK == point.state() ? upTo(market, point, pendingSinceMs) : point));
        }
    }

    private RecoveryPoint upTo(final String market, final RecoveryPoint own, final long pendingSinceMs)
    {
        final NavigableMap<Long, Long> reached = uploads.computeIfAbsent(market, (same) -> new TreeMap<>());
        reached.tailMap(own.timeMs(), true).clear();
        if (reached.size() >= UPLOADS_MAX)
        {
            reached.pollLastEntry();
        }

        reached.put(own.timeMs(), own.txid());
        final Map.Entry<Long, Long> certain = reached.floorEntry(pendingSinceMs);
        if (null != certain)
        {
            reached.headMap(certain.getKey()).clear();
        }

        return own.timeMs() <= pendingSinceMs ? own : new RecoveryPoint(own.state(), null == certain ? 0 : certain.getValue(),
            null == certain ? pendingSinceMs : certain.getKey(), pendingSinceMs, own.reason());
    }
}
