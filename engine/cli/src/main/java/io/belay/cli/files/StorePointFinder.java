package io.belay.cli.files;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.belay.clock.Hlc;
import io.belay.files.cold.HistoryChoice;
import io.belay.files.cold.MarketPlan;
import io.belay.files.cold.RebuildGoal;
import io.belay.files.cold.RebuildPlan;
import io.belay.files.cold.RecoveryPoint;
import io.belay.files.internal.StorePoints;
import io.belay.files.store.SegmentStore;
import io.belay.kv.backup.StoreCut;

/** Finds where a rebuild without options would end a sharded store. After the first call, it reads only the new entries. */
final class StorePointFinder implements StorePoints
{
    private final String store;
    private final List<String> markets;
    private StorePoint point;

    StorePointFinder(final String store, final List<String> markets)
    {
        this.store = store;
        this.markets = markets;
    }

    static List<StorePoints> of(final Map<String, List<String>> stores)
    {
        return stores.entrySet().stream().<StorePoints>map((each) -> new StorePointFinder(each.getKey(), each.getValue()))
            .toList();
    }

    @Override
    public List<String> markets()
    {
        return markets;
    }

    @Override
    public Map<String, RecoveryPoint> find(final SegmentStore objects) throws IOException
    {
        final RebuildPlan plan = new RebuildPlan(objects, new RebuildPlan.Request(markets, List.of(), List.of(),
            (market) -> new RebuildGoal(RebuildGoal.ALL, RebuildGoal.ALL, false), (market) -> HistoryChoice.NONE), false);
        plan.markets().keySet().removeIf(plan::isEmpty); // An unused spare market need not be in the cold tier.
        final StorePoint earlier = point;
        point = null; // A failure leaves the earlier point unusable.
        point = StorePoint.after(earlier, plan, store, markets);
        final Map<String, RecoveryPoint> points = new HashMap<>();
        for (final String market : plan.refused().isEmpty() ? plan.markets().keySet() : markets)
        {
            points.put(market, plan.refused().isEmpty() ? pointOf(plan.markets().get(market).plan(), point.stops().get(market)) :
                RecoveryPoint.unknown("store '" + store + "' has no known consistent point, because " +
                String.join(", ", plan.refused()) + " cannot be rebuilt: see 'belay rebuild --dry-run'"));
        }

        return points;
    }

    private static RecoveryPoint pointOf(final MarketPlan plan, final StoreCut.Stop stop) throws IOException
    {
        return new RecoveryPoint(RecoveryPoint.State.OK, plan.last().txid(), Hlc.millis(plan.last().hlc()),
            null == stop ? 0 : Hlc.millis(stop.hlc()), "");
    }

    /** Returns the result of the last call, or null if it has found no point. */
    StorePoint point()
    {
        return point;
    }
}
