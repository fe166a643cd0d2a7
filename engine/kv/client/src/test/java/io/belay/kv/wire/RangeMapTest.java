package io.belay.kv.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares range maps with arrays that have a value for each of a few keys. */
class RangeMapTest
{
    /** In ascending order. As an end, the first one stands for no end. */
    private static final List<byte[]> KEYS = Stream.of("", "\0", "a", "a\0", "ab", "abcdefghi", "b", "\177", "\200", "\377\377")
        .map((key) -> key.getBytes(ISO_8859_1)).toList();

    private final Random random = new Random(1);

    private RangeMap<Integer> randomUpdate(final RangeMap<Integer> map, final int[] model)
    {
        final int from = random.nextInt(KEYS.size());
        final int to = random.nextInt(KEYS.size());
        final int constant = random.nextInt(3);
        final UnaryOperator<Integer> change = random.nextBoolean() ? (value) -> constant : (value) -> (value + constant) % 3;
        IntStream.range(from, 0 == to ? KEYS.size() : to).forEach((i) -> model[i] = change.apply(model[i]));

        return map.update(KEYS.get(from), KEYS.get(to), change);
    }

    private static void assertMatches(final int[] model, final RangeMap<Integer> map)
    {
        final int[] indexes = new int[KEYS.size()];
        for (int i = 0; i < KEYS.size(); i++)
        {
            final byte[] key = KEYS.get(i);
            final boolean isStart = 0 == i || model[i] != model[i - 1];
            indexes[i] = 0 == i ? 0 : indexes[i - 1] + (isStart ? 1 : 0);
            assertEquals(List.of(indexes[i], indexes[i], model[i]),
                List.of(map.indexOf(key), map.indexOf(new UnsafeBuffer(key)), map.value(indexes[i])));
            assertEquals(isStart, Arrays.equals(key, map.from(indexes[i])));

            final int before = 0 == i ? map.size() - 1 : indexes[i - 1];
            assertEquals(List.of(before, before), List.of(map.indexBefore(key), map.indexBefore(new UnsafeBuffer(key))));
            assertEquals(isStart, Arrays.equals(key, map.to(before)));
        }

        assertEquals(indexes[KEYS.size() - 1] + 1, map.size());
    }

    @Test
    void shouldMatchTheModelAfterEachUpdateAndCombination()
    {
        final int[] model = new int[KEYS.size()];
        final int[] otherModel = new int[KEYS.size()];
        RangeMap<Integer> map = RangeMap.of(0);
        RangeMap<Integer> other = RangeMap.of(0);
        for (int i = 0; i < 1_000; i++)
        {
            final RangeMap<Integer> previous = map;
            final int[] previousModel = model.clone();
            map = randomUpdate(map, model);
            other = randomUpdate(other, otherModel);

            assertMatches(model, map);
            assertMatches(previousModel, previous);
            assertEquals(Arrays.equals(previousModel, model), previous.equals(map));
            assertMatches(IntStream.range(0, model.length).map((key) -> Math.max(model[key], otherModel[key])).toArray(),
                map.combine(other, Math::max));
        }
    }

    @Test
    void shouldListTheValuesThatOverlapARange()
    {
        final RangeMap<String> map = RangeMap.of("outer").update(KEYS.get(2), KEYS.get(6), (value) -> "inner");

        assertEquals(List.of("outer", "inner", "outer"), map.valuesIn(KEYS.get(0), KEYS.get(0)));
        assertEquals(List.of("inner"), map.valuesIn(KEYS.get(2), KEYS.get(6)));
        assertEquals(List.of("outer", "inner"), map.valuesIn(KEYS.get(1), KEYS.get(3)));
        assertEquals(List.of("inner"), map.valuesIn(KEYS.get(3), KEYS.get(1)));
    }

    @Test
    void shouldRefuseRangesThatLeaveAGapOrAreOutOfOrder()
    {
        assertEquals(RangeMap.of(true), decode(List.of("", "a")));

        Stream.of(List.<String>of(), List.of("a"), List.of("", ""), List.of("", "a", "a"), List.of("", "b", "a"),
            List.of("", "k".repeat(Keys.BOUND_LENGTH_MAX + 1))).forEach((starts) -> assertNull(decode(starts), starts::toString));
    }

    private static RangeMap<Boolean> decode(final List<String> starts)
    {
        final byte[] bytes = Records.encode(starts, (list, out) -> Records.writeList(list, out, Records::writeText));

        return Records.decode(bytes, (in) -> RangeMap.read(in, (value) -> true));
    }
}
