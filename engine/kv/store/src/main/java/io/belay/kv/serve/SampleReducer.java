package io.belay.kv.serve;

import io.belay.kv.wire.HeatPoint;
import io.belay.kv.wire.Keys;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Reduces a sample to so few points that they fit into one page, even with the longest keys. */
final class SampleReducer
{
    /** A key is hot if it has at least this fraction of the total. A full sample has 16 or more occurrences of such a key. */
    private static final int HOT_DIVISOR = 32;
    /** Other keys are combined with their neighbours into groups of this fraction. */
    private static final int GROUP_DIVISOR = 48;
    /** Groups also end where the prefix changes most, so that a prefix with little load is not counted under another one. */
    private static final int PREFIX_CHANGES_MAX = 32;

    private SampleReducer()
    {
    }

    /** @param estimates distinct keys in ascending order. */
    static List<HeatPoint> reduce(final List<HeatPoint> estimates)
    {
        final long total = HeatPoint.sum(estimates);
        final List<HeatPoint> points = new ArrayList<>();
        final List<HeatPoint> others = new ArrayList<>();
        for (final HeatPoint estimate : estimates)
        {
            if (estimate.count() * HOT_DIVISOR >= total && estimate.key().length > 0)
            {
                points.add(new HeatPoint(estimate.key(), estimate.count(), true));
            }
            else
            {
                others.add(estimate);
            }
        }

        addGroups(others, total, points);

        return points;
    }

    private static void addGroups(final List<HeatPoint> keys, final long total, final List<HeatPoint> points)
    {
        final int[] sharedWithNext = IntStream.range(1, keys.size())
            .map((i) -> Keys.commonPrefixLength(keys.get(i - 1).key(), keys.get(i).key())).toArray();
        final int sharedMin =
            IntStream.of(sharedWithNext).sorted().skip(PREFIX_CHANGES_MAX).findFirst().orElse(Integer.MAX_VALUE);
        int start = 0;
        long count = 0;
        for (int i = 0; i < keys.size(); i++)
        {
            count += keys.get(i).count();
            if (i == keys.size() - 1 || sharedWithNext[i] < sharedMin || count * GROUP_DIVISOR >= total)
            {
                points.add(new HeatPoint(keys.get((start + i) / 2).key(), count, false));
                start = i + 1;
                count = 0;
            }
        }
    }
}
