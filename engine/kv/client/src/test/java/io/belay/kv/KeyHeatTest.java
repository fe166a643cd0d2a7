package io.belay.kv;

import static io.belay.kv.TestShardMaps.FIRST;
import static io.belay.kv.TestShardMaps.bytes;
import static io.belay.kv.TestShardMaps.moved;
import static io.belay.kv.TestShardMaps.point;
import static io.belay.kv.TestShardMaps.uniform;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.wire.HeatPoint;
import io.belay.kv.wire.HeatSeries;
import io.belay.kv.wire.HeatSummary;
import io.belay.kv.wire.Holding;
import io.belay.kv.wire.RangeMap;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** How the samples of replicas and shards are combined into a heat map. */
class KeyHeatTest
{
    private static final long MINUTE = 29_000_000;

    private ShardMap map = ShardMap.original(FIRST);

    /** Returns the summaries of a replica, with the same points in all series. Null stands for a minute without samples. */
    private static Map<Long, HeatSummary> replica(final HeatSummary... minutes)
    {
        final Map<Long, HeatSummary> summaries = new HashMap<>();
        IntStream.range(0, minutes.length).filter((i) -> null != minutes[i])
            .forEach((i) -> Stream.of(HeatSeries.values()).forEach((series) -> summaries.put(series.idIn(MINUTE + i),
                minutes[i])));

        return summaries;
    }

    private static HeatSummary whole(final HeatPoint... points)
    {
        return new HeatSummary(0, List.of(points));
    }

    private KeyHeat heat(final int minutes, final Map<String, ShardHeat> shards)
    {
        return new KeyHeat(map, FIRST, shards, MINUTE, minutes, List.of());
    }

    private KeyHeat heatOf(final List<HeatPoint> points)
    {
        return heat(1, Map.of(FIRST, new ShardHeat(List.of(replica(new HeatSummary(0, points))), false, null)));
    }

    /** Describes each row by its start and its cells, with + for a partial count and ? for an unknown one. */
    private static List<String> text(final KeyHeat heat, final KeyHeat.Measure measure)
    {
        return heat.rows(measure).stream().map((row) -> new String(row.range().from(), UTF_8) + ":" + row.cells().stream()
            .map((cell) -> switch (cell.coverage())
            {
                case COMPLETE -> " " + cell.count();
                case PARTIAL -> " " + cell.count() + "+";
                case UNKNOWN -> " ?";
            }).collect(Collectors.joining())).toList();
    }

    @Test
    void shouldAddTheReadsOfReplicasButNotTheirWrites()
    {
        final KeyHeat heat = heat(3, Map.of(FIRST, new ShardHeat(List.of(
            replica(null, new HeatSummary(20_000, List.of(point("a", 4))), whole(point("a", 9))),
            replica(whole(point("a", 5)), whole(point("a", 6)), whole(point("a", 8)))), false, null)));

        assertEquals(List.of(": 5 6 9"), text(heat, KeyHeat.Measure.WRITES));
        assertEquals(List.of(": 5+ 10+ 17"), text(heat, KeyHeat.Measure.READS));
        assertEquals(20, heat.total(KeyHeat.Measure.CONFLICTS));
        assertEquals(52, heat.hotKeys(KeyHeat.Measure.OPERATIONS).get(0).count());
    }

    @Test
    void shouldNotListKeyThatDominatesOnlyAnIdleMinute()
    {
        final KeyHeat heat = heat(2, Map.of(FIRST,
            new ShardHeat(List.of(replica(whole(point("quiet", 5)), whole(point("busy", 100_000)))), false, null)));

        assertEquals(List.of(100_000L), heat.hotKeys(KeyHeat.Measure.WRITES).stream().map(KeyHeat.HotKey::count).toList());
        assertEquals(List.of(), heatOf(List.of(point("once", 1))).hotKeys(KeyHeat.Measure.WRITES));
    }

    @Test
    void shouldShowAnUnreachableShardAsUnknownAndAMissingReplicaAsPartial()
    {
        map = moved(map, Range.of("m", ""), "second");
        final KeyHeat heat = heat(1, Map.of(FIRST, new ShardHeat(List.of(replica(whole())), true, null)));

        assertEquals(List.of(": 0", "m: ?"), text(heat, KeyHeat.Measure.WRITES));
        assertEquals(List.of(": 0+", "m: ?"), text(heat, KeyHeat.Measure.READS));
    }

    @Test
    void shouldShowTheLoadOfARangeBeforeItsMoveAsItsPredecessorKnowsIt()
    {
        map = moved(map, Range.of("m", ""), "second");
        final long since = Timestamps.of(Instant.ofEpochSecond((MINUTE + 1) * 60 + 30));
        final ShardHeat second = new ShardHeat(List.of(replica(whole(), whole(point("x", 30)), whole(point("x", 70)))), false,
            RangeMap.of(Holding.NONE).update(bytes("m"), bytes(""), (old) -> new Holding(Holding.Status.HELD, 1, since, "", 0, "",
                0)));
        final ShardHeat first = new ShardHeat(
            List.of(replica(whole(point("x", 60)), whole(point("x", 30)), whole(point("a", 1)))), false, null);

        assertEquals(List.of(": 0 0 1", "m: 60 60 70"),
            text(heat(3, Map.of(FIRST, first, "second", second)), KeyHeat.Measure.WRITES));
        assertEquals(List.of(": ? ? ?", "m: ? 30+ 70"), text(heat(3, Map.of("second", second)), KeyHeat.Measure.WRITES));
    }

    @Test
    void shouldDivideByPrefixRatherThanByLoad()
    {
        final KeyHeat heat = heatOf(Stream.of(uniform("a/", 70, 100), uniform("config/", 2, 1), uniform("\u00e4", 1, 5))
            .flatMap(List::stream).toList());

        assertEquals(List.of(": 1000", "a/11: 1000", "a/12: 1000", "a/13: 1000", "a/14: 1000", "a/15: 1000", "a/16: 1000",
            "config/10: 2", "\u00e4100: 5"), text(heat, KeyHeat.Measure.WRITES));
    }

    @Test
    void shouldLimitTheRowsOfBinaryKeysAndLoseNoCount()
    {
        final List<KeyHeat.Row> rows = heatOf(IntStream.range(0, 256)
            .mapToObj((i) -> new HeatPoint(new byte[]{(byte)i, 0}, 1, false)).toList()).rows(KeyHeat.Measure.READS);

        assertTrue(rows.size() >= 12 && rows.size() <= 24, rows::toString);
        assertEquals(256, rows.stream().mapToLong(KeyHeat.Row::total).sum());
    }
}
