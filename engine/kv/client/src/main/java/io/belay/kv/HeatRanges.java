package io.belay.kv;

import io.belay.kv.wire.Keys;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Chooses the rows of a heat map. It divides the ranges of the shards where the prefixes of the sampled keys change, shortest
 * prefix first. Rows of equal load would be of no use, because they would all look alike.
 */
final class HeatRanges
{
    /** The number of boundaries that are added to those of the shards. */
    private static final int BOUNDARIES_MAX = 23;

    private HeatRanges()
    {
    }

    /** @param keys distinct, in ascending order. */
    static List<ShardRange> divide(final ShardMap map, final List<byte[]> keys)
    {
        final NavigableSet<byte[]> starts = new TreeSet<>(Arrays::compareUnsigned);
        map.ranges().forEach((range) -> starts.add(range.range().from));
        final NavigableSet<Integer> firstKeys = new TreeSet<>(List.of(keys.size()));
        final Map<Integer, List<Integer>> candidatesByDepth = new TreeMap<>();
        for (int i = 1; i < keys.size(); i++)
        {
            if (map.shardsByRange.indexOf(keys.get(i - 1)) == map.shardsByRange.indexOf(keys.get(i)))
            {
                candidatesByDepth.computeIfAbsent(depth(keys, i), (depth) -> new ArrayList<>()).add(i);
            }
            else
            {
                firstKeys.add(i);
            }
        }

        final List<Integer> chosen = choose(candidatesByDepth.values());
        firstKeys.addAll(chosen);
        chosen.forEach((index) -> starts.add(startOf(keys, index, firstKeys.higher(index) - 1)));

        return starts.stream().map((start) ->
            new ShardRange(Range.of(start, Objects.requireNonNullElse(starts.higher(start), new byte[0])), map.shardOf(start)))
            .toList();
    }

    private static int depth(final List<byte[]> keys, final int index)
    {
        return Keys.commonPrefixLength(keys.get(index - 1), keys.get(index));
    }

    /** Takes whole levels while they fit. A part of a level makes uneven rows, so it is taken only if there are few so far. */
    private static List<Integer> choose(final Collection<List<Integer>> levels)
    {
        final List<Integer> chosen = new ArrayList<>();
        for (final List<Integer> level : levels)
        {
            final int remaining = BOUNDARIES_MAX - chosen.size();
            if (level.size() > remaining)
            {
                final int step = chosen.size() > BOUNDARIES_MAX / 3 ? level.size() + 1 : level.size() / (remaining + 1) + 1;
                IntStream.iterate(step - 1, (i) -> i < level.size(), (i) -> i + step).mapToObj(level::get).forEach(chosen::add);
                break;
            }

            chosen.addAll(level);
        }

        return chosen;
    }

    /** Returns the prefix that the keys of a row share, or else the shortest one that follows the previous row. */
    private static byte[] startOf(final List<byte[]> keys, final int first, final int last)
    {
        final byte[] key = keys.get(first);
        int length = Math.max(depth(keys, first) + 1, Keys.commonPrefixLength(key, keys.get(last)));
        while (length < key.length && 0x80 == (key[length] & 0xC0)) // Completes a character of UTF-8.
        {
            length++;
        }

        return Arrays.copyOf(key, length);
    }
}
