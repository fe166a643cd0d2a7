package io.belay.kv.state;

import io.belay.kv.wire.Holding;
import io.belay.kv.wire.Keys;
import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.RangeTable;
import io.belay.kv.wire.UnroutableRanges;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.util.function.Function;

/** The replicated routing state of a shard: its range table, its unroutable ranges and, in the first shard, the shard map. */
public final class ShardRouting
{
    /** The key of the range table in {@link Table#ROUTING}. */
    public static final byte RANGES_KEY = 'R';
    /** The key of the shard map. */
    public static final byte MAP_KEY = 'M';

    /** The shard map is opaque to a shard, except that it begins with its version and with whether an operation is pending. */
    static final int MAP_HEAD_LENGTH = Long.BYTES + 1;

    private final DirectBuffer rangesKey = new UnsafeBuffer(new byte[]{ RANGES_KEY });
    private final DirectBuffer unroutableKey = new UnsafeBuffer(new byte[]{ 'U' });
    private final DirectBuffer mapKey = new UnsafeBuffer(new byte[]{ MAP_KEY });
    private final VersionedStore store;
    private RangeTable table;
    private UnroutableRanges unroutable;
    private byte[] map;
    private boolean isSharded;
    private boolean hasEarlierHoldings;

    ShardRouting(final VersionedStore store)
    {
        this.store = store;
        table = load(rangesKey, RangeTable::decode, RangeTable.ORIGINAL);
        unroutable = load(unroutableKey, UnroutableRanges::decode, UnroutableRanges.NONE);
        map = load(mapKey, (bytes) -> bytes.length < MAP_HEAD_LENGTH ? null : bytes, new byte[0]);
        onChanged();
    }

    private <T> T load(final DirectBuffer key, final Function<byte[], T> decoder, final T initial)
    {
        final DirectBuffer stored = store.state().isUpgraded() ? store.find(Table.ROUTING, key) : null;
        final T value = null == stored ? initial : decoder.apply(Keys.copy(stored));
        if (null == value)
        {
            throw new CorruptStoreException("an entry of the routing table is malformed");
        }

        return value;
    }

    private void onChanged()
    {
        isSharded = !table.isOriginal() || !UnroutableRanges.NONE.equals(unroutable);
        hasEarlierHoldings = table.hasEarlierHoldings();
    }

    boolean hasEarlierHoldings()
    {
        return hasEarlierHoldings;
    }

    /** Returns whether any key or any part of the history is not served here, so that clients must route. */
    public boolean isSharded()
    {
        return isSharded;
    }

    public RangeTable table()
    {
        return table;
    }

    public UnroutableRanges unroutable()
    {
        return unroutable;
    }

    /** Returns the encoded shard map, which the caller must not modify; empty if there is none. */
    public byte[] map()
    {
        return map;
    }

    public long mapVersion()
    {
        return versionOf(map);
    }

    static long versionOf(final byte[] encodedMap)
    {
        return 0 == encodedMap.length ? 0 : ByteBuffer.wrap(encodedMap).getLong();
    }

    /** Returns whether the shard map has an operation that a range mover must carry out. */
    public boolean hasOperation()
    {
        return map.length > 0 && 0 != map[Long.BYTES];
    }

    boolean acceptsWrites(final DirectBuffer key)
    {
        return !isSharded || Holding.Status.HELD == table.holdings().value(table.holdings().indexOf(key)).status();
    }

    /** Stores the next version of the range table, unless nothing has changed. */
    void setTable(final long lastTransfer, final RangeMap<Holding> holdings)
    {
        if (lastTransfer != table.lastTransfer() || !holdings.equals(table.holdings()))
        {
            table = new RangeTable(table.version() + 1, lastTransfer, holdings);
            store.replace(Table.ROUTING, rangesKey, new UnsafeBuffer(table.encode()));
            store.expiryIndex().onRangesChanged();
            onChanged();
        }
    }

    void setUnroutable(final UnroutableRanges ranges)
    {
        unroutable = ranges;
        store.replace(Table.ROUTING, unroutableKey, new UnsafeBuffer(ranges.encode()));
        onChanged();
    }

    void setMap(final byte[] encodedMap)
    {
        map = encodedMap;
        store.replace(Table.ROUTING, mapKey, new UnsafeBuffer(encodedMap));
    }
}
