package io.belay.files;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;

import io.belay.files.cold.RecoveryPoint;
import io.belay.files.internal.listing.ListingStep;
import io.belay.files.internal.StorePoints;
import io.belay.files.store.SegmentStore;

/**
 * The recovery points of one sharded store's markets. A rebuild leaves out the frames that depend on a frame which another market
 * has yet to upload, perhaps on another machine, so only the cold tier can tell. One thread updates the points, and any may read
 * them.
 */
final class StoreRecoveryPoints
{
    /** Each search lists all markets of the store, whose uploads may be spread over the interval. */
    private static final int SEARCHES_PER_INTERVAL_MAX = 2;

    private final StorePoints store;
    private final long intervalNs;
    /** The oldest upload of each market that was seen to be beyond the point found. */
    private final Map<String, RecoveryPoint> uncovered = new ConcurrentHashMap<>();
    private volatile Map<String, RecoveryPoint> found = Map.of();
    /** Why the last search has failed, or empty. */
    private volatile String problem = "";
    /** The points of the single markets before the last search. */
    private List<Upload> searched = List.of();
    private long searchedNs;

    private record Upload(RecoveryPoint.State state, long txid)
    {
    }

    /** @param intervalNs how often to look for the uploads of other machines while frames are left out. */
    StoreRecoveryPoints(final StorePoints store, final long intervalNs)
    {
        this.store = store;
        this.intervalNs = intervalNs;
    }

    /**
     * Searches the cold tier if the store's point may have changed.
     *
     * @param own the points that the markets would have on their own.
     */
    void update(final SegmentStore objects, final Map<String, RecoveryPoint> own, final long nowNs) throws IOException
    {
        final List<Upload> uploads = store.markets().stream().map(own::get).filter(Objects::nonNull)
            .map((point) -> new Upload(point.state(), point.txid())).toList();
        final boolean isBehind = store.markets().stream().anyMatch((market) ->
            own.containsKey(market) && !own.get(market).equals(inStore(market, own.get(market))));
        final boolean isDue = uploads.equals(searched) ? isBehind && nowNs - searchedNs >= intervalNs :
            searched.isEmpty() || nowNs - searchedNs >= intervalNs / SEARCHES_PER_INTERVAL_MAX;
        if (!isDue)
        {
            return;
        }

        try
        {
            ListingStep.relistIfDeleted(() -> found = store.find(objects));
            problem = "";
            searched = uploads;
            searchedNs = nowNs;
        }
        catch (final IOException | RuntimeException ex)
        {
            problem = "the consistent point of its store cannot be found: " + SupervisedWorker.describe(ex);
            searched = List.of();
            throw ex;
        }
    }

    /** Replaces the points of the markets that are ahead of their store. */
    void holdBack(final Map<String, RecoveryPoint> points)
    {
        store.markets().forEach((market) -> points.computeIfPresent(market, this::inStore));
    }

    private RecoveryPoint inStore(final String market, final RecoveryPoint own)
    {
        final RecoveryPoint point =
            found.getOrDefault(market, RecoveryPoint.unknown("the consistent point of its store has not been found yet"));
        if (0 == own.txid() || (RecoveryPoint.State.OK == point.state() && own.txid() <= point.txid()))
        {
            return own;
        }

        // A search may take long. The uploads that it has yet to cover must grow old meanwhile, or no alert would fire.
        final long uncoveredMs = RecoveryPoint.State.OK != point.state() ? 0 :
            uncovered.merge(market, own, (oldest, newest) -> oldest.txid() > point.txid() ? oldest : newest).timeMs();
        final boolean isOk = RecoveryPoint.State.OK == own.state();

        return new RecoveryPoint(!isOk ? own.state() : problem.isEmpty() ? point.state() : RecoveryPoint.State.UNKNOWN,
            point.txid(), point.timeMs(),
            LongStream.of(own.pendingSinceMs(), point.pendingSinceMs(), uncoveredMs).filter((ms) -> ms > 0).min().orElse(0),
            !own.reason().isEmpty() ? own.reason() : problem.isEmpty() ? point.reason() : problem);
    }

    List<String> markets()
    {
        return store.markets();
    }
}
