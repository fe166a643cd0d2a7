package io.belay.kv;

import io.belay.kv.wire.Keys;
import io.belay.kv.wire.RangeMap;

import java.util.Arrays;
import java.util.NavigableSet;
import java.util.TreeSet;

/** The keys and ranges that some batches read or write. A later batch that uses any of them must not overtake those. */
final class ReservedKeys
{
    private static final RangeMap<Boolean> NO_RANGES = RangeMap.of(false);

    private final NavigableSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    private final Batch.KeyTest overlaps = this::overlaps;
    private RangeMap<Boolean> ranges = NO_RANGES;

    void add(final Batch batch)
    {
        batch.anyKey((from, to) ->
        {
            if (null == to)
            {
                keys.add(from);
            }
            else
            {
                ranges = ranges.update(from, to, (isReserved) -> true);
            }

            return false;
        });
    }

    boolean overlaps(final Batch batch)
    {
        return (!keys.isEmpty() || ranges.values().contains(true)) && batch.anyKey(overlaps);
    }

    boolean contains(final byte[] key)
    {
        return keys.contains(key) || ranges.value(ranges.indexOf(key));
    }

    private boolean overlaps(final byte[] from, final byte[] to)
    {
        if (null == to)
        {
            return contains(from);
        }

        final byte[] key = keys.ceiling(from);

        return (null != key && Keys.isBefore(key, to)) || ranges.valuesIn(from, to).contains(true);
    }

    void clear()
    {
        keys.clear();
        ranges = NO_RANGES;
    }
}
