package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.kv.wire.HeatPoint;

import java.util.List;
import java.util.stream.IntStream;

/** Builds shard maps and samples for the tests of the heat map and of automatic splitting. */
final class TestShardMaps
{
    static final String FIRST = "first";

    private TestShardMaps()
    {
    }

    static byte[] bytes(final String text)
    {
        return text.getBytes(UTF_8);
    }

    static HeatPoint point(final String key, final long count)
    {
        return new HeatPoint(bytes(key), count, true);
    }

    /** Returns points with the same count at the keys from prefix + "100" on. */
    static List<HeatPoint> uniform(final String prefix, final int keyCount, final long count)
    {
        return IntStream.range(0, keyCount).mapToObj((i) -> new HeatPoint(bytes(prefix + (100 + i)), count, false)).toList();
    }

    static ShardMap moved(final ShardMap map, final Range range, final String destination)
    {
        final RangeMove move = new RangeMove(range, map.shardOf(range.from), destination);

        return map.with(new ShardOperation(1, List.of(move), null, ShardOperation.Progress.NONE)).afterMove()
            .afterOperation(Result.DONE, "");
    }

    static ShardMap withRule(final ShardMap map, final String prefix)
    {
        final PartitionRule rule = new PartitionRule(prefix, '/', List.of());

        return map.with(new ShardOperation(1, List.of(), new ShardOperation.RuleChange(rule.range(), List.of(rule)),
            ShardOperation.Progress.NONE)).afterOperation(Result.DONE, "");
    }
}
