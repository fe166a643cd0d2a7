package io.belay.kv.wire;

import java.io.DataInput;
import java.io.IOException;
import java.util.List;

/**
 * A shard's own record of the ranges that it holds. It is the authority; the shard map and the clients' caches only follow it.
 *
 * @param version      grows with each change; 0 for a shard that has never taken part in a transfer.
 * @param lastTransfer the highest transfer that has begun or was cancelled here. Steps of earlier transfers are rejected.
 * @param holdings     the state of each range.
 */
public record RangeTable(long version, long lastTransfer, RangeMap<Holding> holdings)
{
    /** The table of a store that was never sharded. */
    public static final RangeTable ORIGINAL = new RangeTable(0, 0, RangeMap.of(Holding.ORIGINAL));

    /** Returns whether the shard holds all keys, with all of their history. */
    public boolean isOriginal()
    {
        return 1 == holdings.size() && Holding.ORIGINAL.equals(holdings.value(0));
    }

    /** Returns whether the shard is receiving a range in a transfer whose copy is not marked as complete. */
    public boolean hasIncompleteCopy(final long transfer)
    {
        return StoreFormat.copiedMark(transfer) != lastTransfer && holdings.values().stream()
            .anyMatch((holding) -> Holding.Status.INCOMING == holding.status() && transfer == holding.transfer());
    }

    public boolean hasEarlierHoldings()
    {
        return holdings.values().stream().anyMatch((holding) -> null != holding.earlier());
    }

    /** Returns the table as a client of release f33dd25b can decode it. */
    public RangeTable withoutEarlierHoldings()
    {
        return new RangeTable(version, lastTransfer, holdings.updateAll((holding) -> holding.withEarlier(List.of())));
    }

    public byte[] encode()
    {
        return Records.encode(this, (table, out) ->
        {
            out.writeLong(version);
            out.writeLong(lastTransfer);
            holdings.write(out, Holding::write);
            if (hasEarlierHoldings())
            {
                holdings.combine(holdings, (holding, same) -> holding.earlierHoldings())
                    .write(out, (earlier, target) -> Records.writeList(earlier, target, Holding::write));
            }
        });
    }

    /** Returns null if the bytes are malformed. */
    public static RangeTable decode(final byte[] bytes)
    {
        return Records.decode(bytes, (in) -> new RangeTable(in.readLong(), in.readLong(), readHoldings(in)));
    }

    private static RangeMap<Holding> readHoldings(final DataInput in) throws IOException
    {
        final RangeMap<Holding> holdings = RangeMap.read(in, Holding::read);

        return !Records.hasMore(in) ? holdings : holdings.combine(RangeMap.read(in, (source) ->
        {
            final List<Holding> earlier = Records.readList(source, Holding::read);
            Records.require(earlier.size() <= Holding.EARLIER_MAX);

            return earlier;
        }), Holding::withEarlier);
    }
}
