package io.belay.kv;

import io.belay.kv.wire.HeatPoint;
import io.belay.kv.wire.RangeMap;
import io.belay.sbe.kv.ReadMode;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/** Answers the questions of the {@link SplitPolicy} as a client of the store. */
final class SplittableStore implements SplitPolicy.Store
{
    /** Each part of a scan has a new timestamp, because a nearly full shard has a short history. */
    private static final int KEYS_PER_SCAN = 4096;
    private static final int POINTS_MAX = 512;
    /** Approximates what a key costs in a shard besides its bytes and its value. */
    private static final int KEY_OVERHEAD_BYTES = 32;

    private final Connection connection;
    private final Shards shards;

    SplittableStore(final Connection connection)
    {
        this.connection = connection;
        shards = new Shards(connection);
    }

    @Override
    public ShardMap map()
    {
        return shards.map();
    }

    @Override
    public List<List<HeatPoint>> load(final int minutes)
    {
        final KeyHeat heat = shards.heat(minutes + 1);

        return IntStream.range(0, minutes).mapToObj((column) -> heat.points(KeyHeat.Measure.OPERATIONS, column)).toList();
    }

    @Override
    public OptionalLong fullPercent(final String shard)
    {
        return shards.statistics(shard).values().stream()
            .filter((replica) -> null != replica && replica.status().isReady() && replica.status().capacity() > 0)
            .mapToLong((replica) -> 100 * replica.get(Statistic.LIVE_BYTES).orElse(0) / replica.status().capacity()).min();
    }

    @Override
    public boolean retainsMovedKeys(final String shard)
    {
        return shards.storesMovedKeys(shard);
    }

    @Override
    public List<HeatPoint> sizes(final ShardMap map, final String shard)
    {
        final List<HeatPoint> points = new ArrayList<>();
        RangeMap<String> parts = map.shardsByRange;
        for (final PartitionRule rule : map.rules())
        {
            // A group of keys must not extend into the range of a rule, which a split does not move.
            parts = parts.update(rule.range().from, rule.range().to, (holder) -> shard.equals(holder) ? "" : holder);
        }

        for (int i = 0; i < parts.size(); i++)
        {
            if (parts.value(i).isEmpty() || shard.equals(parts.value(i)))
            {
                points.addAll(sizesIn(Range.all().within(parts, i)));
            }
        }

        return points;
    }

    /** Reads as a move does, which the sampler does not count. */
    private List<HeatPoint> sizesIn(final Range range)
    {
        final SizeHistogram histogram = new SizeHistogram();
        long countBefore;
        do
        {
            countBefore = histogram.keyCount;
            final Range rest = Range.of(0 == countBefore ? range.from : Range.successor(histogram.lastKey), range.to);
            final long timestamp = connection.withLock(() -> ShardQueries.currentTimestamp(connection, range, true));
            new View(connection, ReadMode.AT, timestamp, View.Purpose.EXPORT).scan(rest.limit(KEYS_PER_SCAN), histogram::add);
        }
        while (histogram.keyCount - countBefore == KEYS_PER_SCAN);

        return histogram.points;
    }

    /** Combines ascending keys into a bounded number of groups of similar size. A group's point has its first key. */
    private static final class SizeHistogram
    {
        private List<HeatPoint> points = new ArrayList<>();
        private long groupBytes;
        private long keyCount;
        private byte[] lastKey;

        boolean add(final Item item)
        {
            keyCount++;
            lastKey = item.key();
            append(new HeatPoint(lastKey, (long)lastKey.length + item.value().length + KEY_OVERHEAD_BYTES, false));
            if (points.size() > POINTS_MAX)
            {
                final List<HeatPoint> finer = points;
                groupBytes = 4 * HeatPoint.sum(finer) / POINTS_MAX;
                points = new ArrayList<>();
                finer.forEach(this::append);
            }

            return true;
        }

        private void append(final HeatPoint point)
        {
            final HeatPoint last = points.isEmpty() ? null : points.get(points.size() - 1);
            if (null != last && last.count() + point.count() <= groupBytes)
            {
                points.set(points.size() - 1, new HeatPoint(last.key(), last.count() + point.count(), false));
            }
            else
            {
                points.add(point);
            }
        }
    }

    @Override
    public boolean hasSpareMarket()
    {
        return !shards.planner().spareMarkets().isEmpty();
    }

    @Override
    public OptionalLong releasedClients()
    {
        final List<OptionalLong> counts = shards.statistics(connection.first.market()).values().stream()
            .map((replica) -> null == replica ? OptionalLong.empty() : replica.get(Statistic.RELEASED_CLIENTS)).toList();
        final long highest = counts.stream().mapToLong((count) -> count.orElse(0)).max().orElse(0);

        return 0 == highest && counts.stream().anyMatch(OptionalLong::isEmpty) ? OptionalLong.empty() : OptionalLong.of(highest);
    }

    @Override
    public String split(final ShardMap map, final byte[] key)
    {
        final ShardPlanner planner = shards.planner();
        if (planner.map().version() != map.version())
        {
            throw new StoreException(Result.CONFLICT, "the shards have changed since it was planned");
        }

        final ShardPlan plan = planner.split(key, null);
        shards.execute(plan, (progress) -> { });

        return plan.moves().get(0).destination();
    }
}
