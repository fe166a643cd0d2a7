package io.belay.kv;

import io.belay.kv.wire.HeatPoint;
import io.belay.kv.wire.Keys;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Finds the key at which {@link ShardPlanner#split} would divide the load or the data of a shard most evenly. */
final class SplitKeyFinder
{
    /** Each side must get at least this percentage, or the split is not worth a market. */
    static final int SHARE_PERCENT_MIN = 25;

    private SplitKeyFinder()
    {
    }

    /**
     * Returns a key that divides each of several distributions, or null if there is none. There is none if one key or the
     * partitions have most of the load, or if the load moves on from one distribution to the next, as with sequential keys.
     *
     * @param distributions points within the shard's ranges, in any order.
     */
    static byte[] find(final ShardMap map, final String shard, final List<List<HeatPoint>> distributions)
    {
        final NavigableMap<byte[], long[]> countsByKey = new TreeMap<>(Arrays::compareUnsigned);
        for (int i = 0; i < distributions.size(); i++)
        {
            for (final HeatPoint point : distributions.get(i))
            {
                if (map.rules().stream().noneMatch((rule) -> rule.range().contains(point.key())))
                {
                    countsByKey.computeIfAbsent(point.key(), (key) -> new long[distributions.size()])[i] += point.count();
                }
            }
        }

        final long[] totals = distributions.stream().mapToLong(HeatPoint::sum).toArray();
        final long[] moved = new long[totals.length];
        byte[] best = null;
        double bestShare = SHARE_PERCENT_MIN / 100.0;
        int previousIndex = 0;
        for (final Map.Entry<byte[], long[]> entry : countsByKey.descendingMap().entrySet())
        {
            final int index = map.shardsByRange.indexOf(entry.getKey());
            if (IntStream.range(index, previousIndex).anyMatch((i) -> endsSplit(map, i, shard)))
            {
                Arrays.fill(moved, 0);
            }

            previousIndex = index;
            Arrays.setAll(moved, (i) -> moved[i] + entry.getValue()[i]);
            final double share = IntStream.range(0, totals.length)
                .mapToDouble((i) -> (double)Math.min(moved[i], totals[i] - moved[i]) / Math.max(1, totals[i])).min().orElse(0);
            if (share >= bestShare && !Arrays.equals(entry.getKey(), map.shardsByRange.from(index)))
            {
                best = entry.getKey();
                bestShare = share;
            }
        }

        return best;
    }

    /** A split moves the keys up to the next range of another shard, but skips partitions. */
    private static boolean endsSplit(final ShardMap map, final int index, final String shard)
    {
        final Range range = Range.all().within(map.shardsByRange, index);

        return !shard.equals(map.shardsByRange.value(index)) && map.rules().stream().map(PartitionRule::range)
            .noneMatch((rule) -> rule.contains(range.from) && Arrays.equals(range.to, Keys.earlierEnd(range.to, rule.to)));
    }
}
