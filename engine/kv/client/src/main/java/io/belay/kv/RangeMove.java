package io.belay.kv;

import io.belay.kv.wire.Records;
import io.belay.support.api.PublicApi;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The transfer of a range of keys from one shard to another.
 *
 * @param range       the keys.
 * @param source      the market of the shard that holds them.
 * @param destination the market of the shard that will hold them.
 */
@PublicApi
public record RangeMove(Range range, String source, String destination)
{
    void write(final DataOutput out) throws IOException
    {
        Records.writeKey(range.from, out);
        Records.writeKey(range.to, out);
        Records.writeText(source, out);
        Records.writeText(destination, out);
    }

    static RangeMove read(final DataInput in) throws IOException
    {
        return new RangeMove(
            Range.of(Records.readKey(in), Records.readKey(in)), ShardMap.readMarket(in), ShardMap.readMarket(in));
    }

    @Override
    public String toString()
    {
        return "the keys " + range + ", from shard '" + source + "' to shard '" + destination + "'";
    }
}
