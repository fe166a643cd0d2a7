package io.belay.kv;

import io.belay.kv.wire.HeatPoint;
import io.belay.kv.wire.HeatSeries;
import io.belay.kv.wire.Holding;
import io.belay.kv.wire.RangeMap;
import io.belay.support.api.PublicApi;

import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The load of a store by key range and minute, as returned by {@link Shards#heat}. Totals are counted, and their distribution
 * over the keys is estimated from samples. Load stays with its keys when they move to another shard. Immutable.
 * <pre>{@code
 * for (KeyHeat.Row row : store.shards().heat(15).rows(KeyHeat.Measure.WRITES))
 * {
 *     System.out.println(row.range() + " in " + row.shard() + ": " + row.total());
 * }
 * }</pre>
 */
@PublicApi
public final class KeyHeat
{
    private static final int HOT_KEYS_MAX = 10;
    /** A key can dominate a quiet shard or minute. It is listed only if it also has this fraction of the whole load. */
    private static final int LISTED_SHARE_DIVISOR = 1000;

    private final ShardMap map;
    private final String firstMarket;
    private final Map<String, ShardHeat> shards;
    private final long firstMinute;
    private final int minuteCount;
    private final List<String> problems;
    private final List<ShardRange> ranges;

    /** What is counted. */
    public enum Measure
    {
        /** The sum of reads and writes. */
        OPERATIONS,
        /** Gets, and the keys that scans have returned. */
        READS,
        /** The keys that commands have written or deleted. */
        WRITES,
        /** The bytes of the keys and values that were read or written. */
        BYTES,
        /** The commands that were rejected with {@link Result#CONFLICT}, at the key or the start of the range that caused it. */
        CONFLICTS
    }

    /** How much of the load a count includes. */
    public enum Coverage
    {
        /** All of it. */
        COMPLETE,
        /** Possibly not all, because a replica has not responded, or was not running for a part of the minute. */
        PARTIAL,
        /** None, because no replica has samples of the range in that minute. A count of 0 does not mean that it was idle. */
        UNKNOWN
    }

    /**
     * The load of one range in one minute.
     *
     * @param count    the estimate.
     * @param coverage how much of the load the estimate includes.
     */
    public record Cell(long count, Coverage coverage)
    {
    }

    /**
     * The load of one range over time.
     *
     * @param range the keys.
     * @param shard the market of the shard that holds them now.
     * @param cells one cell for each of the {@link KeyHeat#minutes}.
     */
    public record Row(Range range, String shard, List<Cell> cells)
    {
        /**
         * Adds up the cells.
         *
         * @return the known load of the range in all minutes.
         */
        public long total()
        {
            return cells.stream().mapToLong(Cell::count).sum();
        }
    }

    /** A key that had at least 3 % of the load of a replica in some minute. Immutable. */
    public static final class HotKey
    {
        private final byte[] key;
        private final String shard;
        private final long count;

        private HotKey(final byte[] key, final String shard, final long count)
        {
            this.key = key;
            this.shard = shard;
            this.count = count;
        }

        /**
         * Returns the key.
         *
         * @return a copy of the key.
         */
        public byte[] key()
        {
            return key.clone();
        }

        /**
         * Returns where the key is stored now.
         *
         * @return the market of the shard.
         */
        public String shard()
        {
            return shard;
        }

        /**
         * Returns the load of the key.
         *
         * @return the estimate for the minutes in which the key was hot.
         */
        public long count()
        {
            return count;
        }
    }

    KeyHeat(
        final ShardMap map,
        final String firstMarket,
        final Map<String, ShardHeat> shards,
        final long firstMinute,
        final int minuteCount,
        final List<String> problems)
    {
        this.map = map;
        this.firstMarket = firstMarket;
        this.shards = shards;
        this.firstMinute = firstMinute;
        this.minuteCount = minuteCount;
        this.problems = List.copyOf(problems);
        final Set<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
        Stream.of(Measure.OPERATIONS, Measure.BYTES, Measure.CONFLICTS).flatMap(this::points).map(HeatPoint::key)
            .filter((key) -> key.length > 0).forEach(keys::add);
        ranges = HeatRanges.divide(map, List.copyOf(keys));
    }

    /**
     * Checks an argument of {@link Shards#heat}.
     *
     * @param minutes the number of minutes.
     * @throws IllegalArgumentException unless it is from 1 to 60.
     */
    public static void checkMinutes(final int minutes)
    {
        if (minutes < 1 || minutes > HeatSeries.MINUTES_MAX)
        {
            throw new IllegalArgumentException("the number of minutes must be from 1 to " + HeatSeries.MINUTES_MAX +
                ", which is how long replicas retain their samples, but it is " + minutes);
        }
    }

    static long minuteOf(final long timestamp)
    {
        return Timestamps.instant(timestamp).toEpochMilli() / HeatSeries.MINUTE_MS;
    }

    /**
     * Returns the time axis.
     *
     * @return the start of each minute, in ascending order. The last minute had not ended.
     */
    public List<Instant> minutes()
    {
        return LongStream.range(firstMinute, firstMinute + minuteCount)
            .mapToObj((minute) -> Instant.ofEpochMilli(minute * HeatSeries.MINUTE_MS)).toList();
    }

    /**
     * Returns why load may be missing.
     *
     * @return one message for each shard or replica that has not reported its samples; empty if all have.
     */
    public List<String> problems()
    {
        return problems;
    }

    /**
     * Returns the load of the whole store.
     *
     * @param measure what to count.
     * @return the sum over all minutes and all shards that have responded.
     */
    public long total(final Measure measure)
    {
        return points(measure).mapToLong(HeatPoint::count).sum();
    }

    /**
     * Returns the heat map. Its ranges are the same for all measures, cover all keys, and include the boundaries of the shards.
     *
     * @param measure what to count.
     * @return the rows in key order.
     */
    public List<Row> rows(final Measure measure)
    {
        final byte[][] starts = ranges.stream().map((range) -> range.range().from).toArray(byte[][]::new);
        final long[][] counts = new long[starts.length][minuteCount];
        for (int column = 0; column < minuteCount; column++)
        {
            for (final HeatPoint point : points(measure, column))
            {
                final int found = Arrays.binarySearch(starts, point.key(), Arrays::compareUnsigned);
                counts[found >= 0 ? found : -found - 2][column] += point.count();
            }
        }

        return IntStream.range(0, starts.length).mapToObj((row) -> new Row(ranges.get(row).range(), ranges.get(row).shard(),
            IntStream.range(0, minuteCount)
                .mapToObj((column) -> cell(measure, ranges.get(row), firstMinute + column, counts[row][column])).toList()))
            .toList();
    }

    private Cell cell(final Measure measure, final ShardRange row, final long minute, final long count)
    {
        final Set<Coverage> all = holders(row.shard(), row.range(), minute, Long.MAX_VALUE)
            .flatMap((shard) -> seriesOf(measure).stream().map((series) -> shard.coverage(series, minute)))
            .collect(Collectors.toSet());
        final boolean isUniform = 1 == all.size() && (0 == count || !all.contains(Coverage.UNKNOWN));

        return new Cell(count, isUniform ? all.iterator().next() : Coverage.PARTIAL);
    }

    /**
     * Returns the shards that have held a part of a range during a minute.
     *
     * @param until the timestamp up to which the shard of the market has held the range.
     */
    private Stream<ShardHeat> holders(final String market, final Range range, final long minute, final long until)
    {
        final ShardHeat shard = shards.getOrDefault(market, ShardHeat.UNKNOWN);
        final RangeMap<Holding> holdings = shard.holdings();
        if (null == holdings)
        {
            return Stream.of(shard);
        }

        return IntStream.rangeClosed(holdings.indexOf(range.from), holdings.indexBefore(range.to)).boxed().flatMap((index) ->
        {
            final Holding holding = holdings.value(index);
            if (holding.since() >= until || minuteOf(holding.since()) < minute)
            {
                return Stream.of(shard);
            }

            final Stream<ShardHeat> earlier = holders(holding.predecessor().isEmpty() ? firstMarket : holding.predecessor(),
                range.within(holdings, index), minute, holding.since());

            return minuteOf(holding.since()) > minute ? earlier : Stream.concat(earlier, Stream.of(shard));
        });
    }

    /**
     * Returns the keys that have the most load.
     *
     * @param measure what to count.
     * @return up to ten keys, the hottest first; none if the load is spread over many keys.
     */
    public List<HotKey> hotKeys(final Measure measure)
    {
        final Map<byte[], Long> counts = new TreeMap<>(Arrays::compareUnsigned);
        points(measure).filter(HeatPoint::isHot).forEach((point) -> counts.merge(point.key(), point.count(), Long::sum));
        final long countMin = Math.max(2, total(measure) / LISTED_SHARE_DIVISOR);

        return counts.entrySet().stream().filter((each) -> each.getValue() >= countMin)
            .map((each) -> new HotKey(each.getKey(), map.shardOf(each.getKey()), each.getValue()))
            .sorted(Comparator.comparingLong(HotKey::count).reversed()).limit(HOT_KEYS_MAX).toList();
    }

    private Stream<HeatPoint> points(final Measure measure)
    {
        return IntStream.range(0, minuteCount).boxed().flatMap((column) -> points(measure, column).stream());
    }

    /** Returns the points of all shards in one of the minutes. */
    List<HeatPoint> points(final Measure measure, final int column)
    {
        return shards.values().stream().flatMap((shard) ->
            seriesOf(measure).stream().flatMap((series) -> shard.points(series, firstMinute + column).stream())).toList();
    }

    private static List<HeatSeries> seriesOf(final Measure measure)
    {
        return switch (measure)
        {
            case OPERATIONS -> List.of(HeatSeries.READS, HeatSeries.WRITES);
            case READS -> List.of(HeatSeries.READS);
            case WRITES -> List.of(HeatSeries.WRITES);
            case BYTES -> List.of(HeatSeries.READ_BYTES, HeatSeries.WRITTEN_BYTES);
            case CONFLICTS -> List.of(HeatSeries.CONFLICTS);
        };
    }
}
