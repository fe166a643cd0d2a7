package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class ShardPlannerTest
{
    private final NavigableMap<byte[], Boolean> keys = new TreeMap<>(Arrays::compareUnsigned);
    private ShardMap map = ShardMap.original("a");

    private ShardPlanner planner()
    {
        return new ShardPlanner(
            "risk", (range, handler) -> range.within(keys).keySet().forEach(handler), map, List.of("a", "b", "c"), 0);
    }

    /** Changes the map as the range mover does. */
    private void apply(final ShardPlan plan)
    {
        map = map.with(new ShardOperation(1, plan.moves(), plan.ruleChange, ShardOperation.Progress.NONE));
        plan.moves().forEach((move) -> map = map.afterMove());
        map = map.afterOperation(Result.DONE, "");
    }

    private void assertRanges(final String expected)
    {
        assertEquals(expected, map.ranges().stream().map((range) -> new String(range.range().from(), UTF_8) + "=" + range.shard())
            .collect(Collectors.joining(" ")));
    }

    private static void assertRefused(final String words, final Executable planning)
    {
        final String message = assertThrows(IllegalArgumentException.class, planning).getMessage();
        assertTrue(message.contains(words), message);
    }

    private static byte[] key(final String text)
    {
        return text.getBytes(UTF_8);
    }

    private void put(final String... texts)
    {
        Stream.of(texts).forEach((text) -> keys.put(key(text), true));
    }

    @Test
    void shouldRefuseImpossibleSplits()
    {
        apply(planner().split(key("m"), null));

        assertRefused("cannot be empty", () -> planner().split(key(""), null));
        assertRefused("the limit is 500", () -> planner().split(new byte[501], null));
        assertRefused("already begins a range of shard 'b'", () -> planner().split(key("m"), null));
        assertRefused("lies outside shard 'a', in shard 'b'", () -> planner().splitWithin("a", key("m"), null));
        assertRefused("market 'c' holds no range", () -> planner().splitWithin("c", key("d"), null));
        assertRefused("holds these keys already", () -> planner().split(key("d"), "a"));
        assertRefused("market 'x' is not in belay.kv.risk.markets", () -> planner().split(key("d"), "x"));

        apply(planner().splitWithin("a", key("d"), null));

        assertRanges("=a d=c m=b");
        assertRefused("no spare market", () -> planner().split(key("x"), null));
        assertRefused("no spare market", () -> planner().splitInHalf("a", null));
    }

    @Test
    void shouldRefuseToHalveAShardWithFewerThanTwoKeys()
    {
        assertRefused("has no key", () -> planner().splitInHalf("a", null));
        put("k");
        assertRefused("has only one key", () -> planner().splitInHalf("a", null));
        put("l");
        apply(planner().splitInHalf("a", null));

        assertRanges("=a l=b");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 1023, 1024, 1025, 5000, 40_000})
    void shouldFindTheMiddleToWithinOnePercent(final int count)
    {
        IntStream.range(0, count).forEach((i) -> keys.put(ByteBuffer.allocate(Integer.BYTES).putInt(i).array(), true));

        final byte[] middle = planner().splitInHalf("a", null).moves().get(0).range().from();

        assertEquals(count / 2.0, ByteBuffer.wrap(middle).getInt(), 1 + count / 100.0);
    }

    @Test
    void shouldHalveAShardWithSeveralRanges()
    {
        apply(planner().split(key("g"), "b"));
        apply(planner().split(key("p"), "a"));
        put("a", "b", "c", "h", "i", "j", "x");

        apply(planner().splitInHalf("a", null));

        assertRanges("=a c=c g=b p=c");
    }

    @Test
    void shouldMergeOnlyAtABoundary()
    {
        apply(planner().split(key("g"), null));
        apply(planner().split(key("p"), null));

        assertRefused("is not a boundary", () -> planner().merge(key("h")));
        apply(planner().merge(key("g")));

        assertRanges("=a p=c");
        assertEquals(List.of("b"), planner().spareMarkets());
        assertRefused("market 'b' holds no range", () -> planner().drain("b", "a"));
    }

    @Test
    void shouldMovePartitionsOnlyAsAWhole()
    {
        apply(planner().addRule("o/", '/'));
        apply(planner().assignPartition("o/", "BTC", null));
        put("o/BTC/1", "o/BTC/2");

        assertRefused("is covered by a partition rule", () -> planner().split(key("o/BTC/2"), null));
        assertRefused("is covered by a partition rule", () -> planner().merge(key("o/BTC/")));
        assertRefused("no key outside partitions", () -> planner().splitInHalf("a", null));

        apply(planner().split(key("g"), null));
        assertRanges("=a g=b o/=a o0=b");
        apply(planner().assignPartition("o/", "BTC", "c"));
        apply(planner().merge(key("g")));
        assertRanges("=a o/BTC/=c o/BTC0=a");
        apply(planner().drain("c", "b"));
        assertRanges("=a o/BTC/=b o/BTC0=a");
    }

    @Test
    void shouldRefuseImpossibleRulesAndPartitions()
    {
        apply(planner().split(key("m5"), null));
        apply(planner().addRule("o/", '/'));
        apply(planner().assignPartition("o/", "BTC", null));

        assertRefused("cannot be empty", () -> planner().addRule("", '/'));
        assertRefused("printable ASCII", () -> planner().addRule("p/", '\n'));
        assertRefused("spans several shards", () -> planner().addRule("m", '/'));
        Stream.of("o", "o/", "o/x").forEach((prefix) -> assertRefused("overlaps", () -> planner().addRule(prefix, '/')));
        assertRefused("no partition rule for the prefix 'o'", () -> planner().assignPartition("o", "ETH", null));
        assertRefused("invalid partition name", () -> planner().assignPartition("o/", "ETH/", null));
        assertRefused("exists already", () -> planner().assignPartition("o/", "BTC", "b"));
        assertRefused("has no partition 'ETH'", () -> planner().removePartition("o/", "ETH"));
    }

    @Test
    void shouldMarkOnlyTheFirstChange()
    {
        final ShardPlan first = planner().addRule("o/", '/');
        apply(first);

        assertTrue(first.isFirstChange());
        assertFalse(planner().split(key("g"), null).isFirstChange());
    }
}
