package io.belay.kv;

import io.belay.kv.wire.Keys;
import io.belay.sbe.kv.Operation;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The keys and ranges that batches read or write, without duplicates. A key is kept as the range that contains only it. */
final class KeySet
{
    private static final byte[] NONE = {};

    /** The end of each range by its start. An empty end means that there is none. */
    private final NavigableMap<byte[], byte[]> ranges = new TreeMap<>(Arrays::compareUnsigned);

    KeySet add(final Batch batch)
    {
        batch.forEach((kind, key, value, number) ->
        {
            final byte[] to = Batch.isRange(kind) ? value : Range.successor(key);
            ranges.merge(key, to, (known, added) -> endsWithin(added, known) ? known : added);
        });

        return this;
    }

    private static boolean endsWithin(final byte[] end, final byte[] outerEnd)
    {
        return Arrays.equals(end, Keys.earlierEnd(end, outerEnd));
    }

    /** Returns true only if this set has all keys of another. It may return false if they are spread over overlapping ranges. */
    boolean covers(final KeySet other)
    {
        return other.ranges.entrySet().stream().allMatch((range) ->
        {
            final Map.Entry<byte[], byte[]> outer = ranges.floorEntry(range.getKey());

            return null != outer && endsWithin(range.getValue(), outer.getValue());
        });
    }

    /** Returns a batch whose prepare takes exclusive locks on the keys, and has no condition. It must never be committed. */
    Batch toExclusiveLocks()
    {
        final Batch batch = new Batch();
        ranges.forEach((from, to) ->
        {
            final boolean isKey = from.length > 0 && from.length <= Keys.LENGTH_MAX && Arrays.equals(to, Range.successor(from));
            batch.add(isKey ? Operation.DELETE : Operation.DELETE_RANGE, from, isKey ? NONE : to, 0);
        });

        return batch;
    }

    /** Returns a batch whose prepare takes shared locks on the keys, unless one has changed since its start timestamp. */
    Batch toSharedLocks()
    {
        final Batch batch = new Batch();
        ranges.forEach(batch::readRange);

        return batch;
    }
}
