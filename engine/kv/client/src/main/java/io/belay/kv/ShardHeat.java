package io.belay.kv;

import io.belay.kv.wire.HeatPoint;
import io.belay.kv.wire.HeatSeries;
import io.belay.kv.wire.HeatSummary;
import io.belay.kv.wire.Holding;
import io.belay.kv.wire.RangeMap;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Combines the samples of the replicas of one shard. Their reads are added. Writes and conflicts are taken from one replica for
 * each minute, because every replica applies the same commands.
 *
 * @param replicas   the summaries of each replica that has responded, by their ids. The owner's replica comes first.
 * @param hasMissing whether another replica may have served reads.
 * @param holdings   the shard's range table, or null if it is unknown or the store was never split.
 */
record ShardHeat(List<Map<Long, HeatSummary>> replicas, boolean hasMissing, RangeMap<Holding> holdings)
{
    static final ShardHeat UNKNOWN = new ShardHeat(List.of(), true, null);

    List<HeatPoint> points(final HeatSeries series, final long minute)
    {
        return summaries(series, minute).stream().flatMap((summary) -> summary.points().stream()).toList();
    }

    KeyHeat.Coverage coverage(final HeatSeries series, final long minute)
    {
        final List<HeatSummary> summaries = summaries(series, minute);
        if (summaries.stream().allMatch((summary) -> summary.missedMs() >= HeatSeries.MINUTE_MS))
        {
            return KeyHeat.Coverage.UNKNOWN;
        }

        final boolean hasAllReplicas = series.isReplicated() || (!hasMissing && summaries.size() == replicas.size());

        return hasAllReplicas && summaries.stream().allMatch((summary) -> 0 == summary.missedMs()) ?
            KeyHeat.Coverage.COMPLETE : KeyHeat.Coverage.PARTIAL;
    }

    private List<HeatSummary> summaries(final HeatSeries series, final long minute)
    {
        final long id = series.idIn(minute);
        final Stream<HeatSummary> all = replicas.stream().map((replica) -> replica.get(id)).filter(Objects::nonNull);

        return (series.isReplicated() ? all.sorted(Comparator.comparingLong(HeatSummary::missedMs)).limit(1) : all).toList();
    }
}
