package io.belay.kv.wire;

import org.agrona.DirectBuffer;

import java.io.DataInput;

/**
 * The keys that match a partition rule but belong to none of its partitions. This is all that a shard knows of the rules.
 *
 * @param ranges true for each range whose keys are rejected.
 */
public record UnroutableRanges(RangeMap<Boolean> ranges)
{
    /** The ranges of a store without partition rules. */
    public static final UnroutableRanges NONE = new UnroutableRanges(RangeMap.of(false));

    public boolean contains(final DirectBuffer key)
    {
        return ranges.value(ranges.indexOf(key));
    }

    public byte[] encode()
    {
        return Records.encode(ranges, (map, out) -> map.write(out, (isClosed, target) -> target.writeBoolean(isClosed)));
    }

    /** Returns null if the bytes are malformed. */
    public static UnroutableRanges decode(final byte[] bytes)
    {
        return Records.decode(bytes, (in) -> new UnroutableRanges(RangeMap.read(in, DataInput::readBoolean)));
    }
}
