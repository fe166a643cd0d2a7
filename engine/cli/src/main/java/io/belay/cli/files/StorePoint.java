package io.belay.cli.files;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.belay.files.cold.MarketPlan;
import io.belay.files.cold.PlannedMarket;
import io.belay.files.cold.RebuildPlan;
import io.belay.files.segment.CorruptObjectException;
import io.belay.kv.backup.ShardLog;
import io.belay.kv.backup.StoreCut;
import io.belay.kv.backup.StoreFinder;

/** The newest point within a rebuild's plan at which the markets of a key-value store are consistent with each other. */
final class StorePoint
{
    private static final int ATTEMPTS_MAX = 5;

    final String store;
    private final List<String> markets;
    private final RebuildPlan plan;
    private final Map<String, ShardLog> logs = new LinkedHashMap<>();
    private final Map<String, Long> plannedTxids = new TreeMap<>();
    /** The epoch in which each planned market ends. */
    private final Map<String, Long> epochs = new HashMap<>();
    private Map<String, StoreCut.Stop> stops = Map.of();
    private StoreCut cut;
    /** The latest time at which the logs may start. A new attempt keeps it, so as not to repeat a discarded pass. */
    private long startByHlc = Long.MAX_VALUE;
    private boolean lacksOverlap;
    private boolean isApplied;
    private boolean breaksTransactions;

    private StorePoint(final String store, final List<String> markets, final RebuildPlan plan)
    {
        this.store = store;
        this.markets = markets;
        this.plan = plan;
    }

    /**
     * Finds the sharded stores among the planned markets.
     *
     * @param onUnknown receives the markets that cannot be read, or whose store cannot be told.
     */
    static Map<String, List<String>> findStores(final RebuildPlan plan, final Consumer<List<String>> onUnknown) throws IOException
    {
        final StoreFinder finder = new StoreFinder();
        final List<String> unknown = new ArrayList<>();
        for (final PlannedMarket market : List.copyOf(plan.markets().values()))
        {
            if (!examine(plan, market, finder))
            {
                unknown.add(market.name());
            }
        }

        unknown.addAll(finder.unassigned());
        onUnknown.accept(unknown);

        return finder.stores();
    }

    /** Passes the end of a market to the finder. Returns false if it cannot be read. */
    private static boolean examine(final RebuildPlan plan, final PlannedMarket market, final StoreFinder finder)
        throws IOException
    {
        for (int attempt = 1; attempt <= ATTEMPTS_MAX; attempt++)
        {
            try
            {
                finder.add(market.name(), logOf(market.plan().startingBy(market.plan().last().hlc() - StoreCut.OVERLAP), 1));

                return true;
            }
            catch (final CorruptObjectException ex)
            {
                return false; // The rebuild may not need that object.
            }
            catch (final NoSuchFileException ex)
            {
                plan.replan(List.of(market), ex); // A running writer has merged or pruned the object.
                if (plan.refused().contains(market.name()))
                {
                    return false;
                }
            }
        }

        return false;
    }

    /**
     * Ends the planned markets of each store at its point. Leaves out a store with a market that cannot be rebuilt.
     *
     * @param stores  the markets of each store.
     * @param isFixed tells whether the operator has chosen the last txid of a market. The plan of its store is then kept.
     */
    static List<StorePoint> applyTo(
        final RebuildPlan plan, final Map<String, List<String>> stores, final Predicate<String> isFixed) throws IOException
    {
        final List<StorePoint> points = new ArrayList<>();
        for (final Map.Entry<String, List<String>> store : stores.entrySet())
        {
            final StorePoint point = new StorePoint(store.getKey(), store.getValue(), plan);
            if (point.findAndApply(store.getValue().stream().anyMatch(isFixed), null))
            {
                points.add(point);
            }
        }

        return points;
    }

    /**
     * Ends the planned markets of one store at its point. Returns null if one of them cannot be rebuilt, or if none is planned.
     *
     * @param earlier a point of the same backup whose entries need not be read again, or null. It cannot be used a second time.
     */
    static StorePoint after(final StorePoint earlier, final RebuildPlan plan, final String store, final List<String> markets)
        throws IOException
    {
        final StorePoint point = new StorePoint(store, markets, plan);

        return point.findAndApply(false, earlier) ? point : null;
    }

    private boolean findAndApply(final boolean isFixed, final StorePoint earlier) throws IOException
    {
        for (int attempt = 1; Collections.disjoint(markets, plan.refused()) && !planned().isEmpty(); attempt++)
        {
            try
            {
                for (final PlannedMarket market : planned())
                {
                    plannedTxids.put(market.name(), market.plan().last().txid());
                    epochs.put(market.name(), market.plan().end().lastEpoch());
                }

                if (1 < attempt || null == earlier || !extend(earlier))
                {
                    find();
                }

                breaksTransactions = isFixed && !stops.isEmpty() && cut.breaksTransactions();
                isApplied = !isFixed;
                for (final PlannedMarket market : isFixed ? List.<PlannedMarket>of() : planned())
                {
                    plan.endAt(market, txidOf(market.name()));
                }

                return true;
            }
            catch (final CorruptObjectException | NoSuchFileException ex)
            {
                if (ATTEMPTS_MAX == attempt)
                {
                    throw ex;
                }

                plan.replan(planned(), ex);
            }
        }

        return false;
    }

    private List<PlannedMarket> planned()
    {
        return plan.markets().values().stream().filter((market) -> markets.contains(market.name())).toList();
    }

    /** Returns false unless the logs continue those of the earlier point. In another epoch they might not. */
    private boolean extend(final StorePoint earlier) throws IOException
    {
        if (null == earlier.cut || !epochs.equals(earlier.epochs) ||
            plannedTxids.keySet().stream().anyMatch((market) -> plannedTxids.get(market) < earlier.plannedTxids.get(market)))
        {
            return false;
        }

        for (final PlannedMarket market : planned())
        {
            logs.put(market.name(), logOf(market.plan(), markets.size()));
        }

        addEmptyLogs();
        cut = earlier.cut;
        stops = cut.extend(logs);
        lacksOverlap = earlier.lacksOverlap;

        return null != stops;
    }

    /**
     * Reads the logs from snapshots well before their ends, and from earlier ones if the point turns out to be near those. If a
     * wrong clock has made a snapshot look older than it is, they are read from their beginnings.
     */
    private void find() throws IOException
    {
        long earliestEnd = Long.MAX_VALUE;
        for (final PlannedMarket market : planned())
        {
            // A spare market may have been idle for ever. A move to it would show in the snapshot of its source.
            earliestEnd = 0 == market.plan().last().txid() ? earliestEnd : Math.min(earliestEnd, market.plan().last().hlc());
        }

        List<Long> starts = List.of();
        boolean isCovered = true;
        startByHlc = Math.min(startByHlc, earliestEnd - StoreCut.OVERLAP);
        while (!starts.equals(openLogs()))
        {
            starts = starts();
            cut = logs.size() > 1 ? new StoreCut(markets.get(0), logs) : null;
            stops = null == cut ? Map.of() : cut.find();
            isCovered = null == cut || cut.coversSnapshots();
            earliestEnd = stops.values().stream().mapToLong(StoreCut.Stop::hlc).reduce(earliestEnd, Math::min);
            startByHlc = Math.min(startByHlc, isCovered ? earliestEnd - StoreCut.OVERLAP : 0);
        }

        final long latestStart = earliestEnd - StoreCut.OVERLAP;
        lacksOverlap = !isCovered || (logs.size() > 1 && starts.stream().anyMatch((hlc) -> hlc > latestStart));
    }

    private List<Long> openLogs() throws IOException
    {
        for (final PlannedMarket market : planned())
        {
            logs.put(market.name(), logOf(market.plan().startingBy(startByHlc), markets.size()));
        }

        addEmptyLogs();

        return starts();
    }

    private static ShardLog logOf(final MarketPlan tail, final int marketCount) throws IOException
    {
        final long lastPosition = tail.last().position();

        return new ShardLog(tail.positionBefore(), tail.txidBefore(), tail.hlcBefore(), tail::openState,
            (from) -> tail.openEntries(from, lastPosition, marketCount));
    }

    private void addEmptyLogs()
    {
        markets.stream().filter(plan::isEmpty).forEach((market) -> logs.put(market, ShardLog.EMPTY));
    }

    private List<Long> starts()
    {
        return logs.values().stream().map(ShardLog::hlcBefore).toList();
    }

    /** Returns the last txid of each planned market before the point was applied. */
    Map<String, Long> plannedTxids()
    {
        return plannedTxids;
    }

    /** Returns the last txid of a planned market at the point. */
    long txidOf(final String market)
    {
        return stops.containsKey(market) ? stops.get(market).txid() - 1 : plannedTxids.get(market);
    }

    /** Returns the first frame after the point, for each market that has one in the plan. */
    Map<String, StoreCut.Stop> stops()
    {
        return stops;
    }

    /** Returns whether the plan ends at the point. */
    boolean isApplied()
    {
        return isApplied;
    }

    /** Returns whether the plan keeps a transaction in only some of its shards. */
    boolean breaksTransactions()
    {
        return breaksTransactions;
    }

    /** Returns whether a market begins so shortly before the point that work across shards may have been overlooked. */
    boolean lacksOverlap()
    {
        return lacksOverlap;
    }

    /** Returns the markets that may have frames, but are not in the plan. */
    List<String> omitted()
    {
        return markets.stream().filter((market) -> !logs.containsKey(market)).toList();
    }
}
