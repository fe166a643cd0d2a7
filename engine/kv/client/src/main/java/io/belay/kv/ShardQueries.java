package io.belay.kv;

import io.belay.kv.wire.Holding;
import io.belay.kv.wire.RangeTable;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;

import java.util.List;
import java.util.function.Consumer;

/** Blocking questions to the shards that are not reads of keys. The caller holds the connection's lock. */
final class ShardQueries
{
    private static final byte[] NONE = {};

    private ShardQueries()
    {
    }

    /** Returns the shards that hold a part of a range, or have held one after a timestamp, as far as the client knows. */
    static List<ShardConnection> shardsSince(final Connection connection, final Range range, final long timestamp)
    {
        final ShardRouter router = connection.router;
        if (null == router.shardsSince(range, timestamp, null) &&
            !connection.await((nowNs) -> null != router.shardsSince(range, timestamp, null), connection.timeoutNs()))
        {
            throw connection.failures.unsettled();
        }

        return router.shardsSince(range, timestamp, null);
    }

    /**
     * Returns a timestamp at which a range has every write that was acknowledged before this call: the highest clock of its
     * shards. Afterwards the cached range tables of those shards are current.
     *
     * @param waitsForLocks must be true unless the range is the whole store. A lock may belong to a transaction that has
     *                      committed at a primary outside the range, with a timestamp that no shard in it has reached.
     */
    static long currentTimestamp(final Connection connection, final Range range, final boolean waitsForLocks)
    {
        return highestClock(connection, range, (shard) -> connection.beginRead(
            waitsForLocks ? ReadKind.SCAN : ReadKind.GET, 0, true, 0).probe(shard, waitsForLocks ? range.from : NONE, range.to));
    }

    /** Makes the shards of a range reach a timestamp of any shard, so that all later writes to the range are above it. */
    static void raiseClocks(final Connection connection, final Range range, final long timestamp)
    {
        if (connection.router.isSharded())
        {
            highestClock(connection, range, (shard) -> connection.beginRead(ReadKind.GET, 0, true, 0).advance(shard, timestamp));
        }
    }

    /** Sends a request for the clock to each shard of a range, and begins again if ranges move meanwhile. */
    private static long highestClock(final Connection connection, final Range range, final Consumer<ShardConnection> request)
    {
        final long startNs = connection.nanoTime();
        do
        {
            final List<ShardConnection> shards = shardsSince(connection, range, Long.MAX_VALUE);
            final long version = connection.router.tablesVersion();
            long highest = 0;
            boolean isCovered = true;
            for (int i = 0; isCovered && i < shards.size(); i++)
            {
                request.accept(shards.get(i));
                isCovered = connection.awaitRead() && version == connection.router.tablesVersion();
                highest = isCovered ? Math.max(highest, connection.read.page.open(0)) : highest;
            }

            if (isCovered)
            {
                return highest;
            }
        }
        while (connection.nanoTime() - startNs < connection.timeoutNs());

        throw connection.failures.unsettled();
    }

    /**
     * Returns the last timestamp of a key before it moved to the shard that serves it at a given one. Returns 0 if it has not
     * moved there, or if the previous shard has been removed from the store.
     *
     * @throws StoreException with {@link Result#COMPACTED} if the shard may have compacted writes that followed the move.
     */
    static long acquiredAt(final Connection connection, final byte[] key, final long timestamp)
    {
        if (!connection.router.isSharded())
        {
            return 0;
        }

        final ShardConnection shard = readAt(connection, key, timestamp);
        final RangeTable table = RangeTable.decode(inspect(connection, shard, ReadSubject.RANGES, ReadMode.APPLIED).record());
        final Holding holding = null == table ? Holding.NONE : table.holdings().valuesIn(key, key).get(0).at(timestamp);
        final StoreReplicaConnection replica = shard.replicas.selected();
        if (0 == holding.since() || !holding.serves(timestamp) || null == replica ||
            !replica.shardInfo().markets().contains(connection.router.marketOf(holding.predecessor())))
        {
            return 0;
        }

        readAt(connection, key, holding.since() + 1);

        return holding.since();
    }

    /** Checks that a key can be read at a timestamp, and returns the shard that serves it. */
    private static ShardConnection readAt(final Connection connection, final byte[] key, final long timestamp)
    {
        connection.beginRead(ReadKind.GET, 1, true, 0).start(ReadMode.AT, timestamp, key, NONE);
        connection.awaitRead();
        connection.read.page.open(timestamp);

        return connection.read.shard;
    }

    /** Reads a whole list of a shard. */
    static Inspection inspect(
        final Connection connection, final ShardConnection shard, final ReadSubject subject, final ReadMode mode)
    {
        final Inspection inspection = new Inspection(shard, subject, mode);
        try
        {
            if (!connection.await((nowNs) -> inspection.isDone(), connection.timeoutNs()))
            {
                throw connection.failures.readTimeout(shard);
            }

            return inspection;
        }
        finally
        {
            inspection.cancel();
        }
    }

    /** Reads the shard map of a store that has format 4, and lets the routes follow it. */
    static ShardMap map(final Connection connection, final ReadMode mode)
    {
        final byte[] bytes = inspect(connection, connection.first, ReadSubject.MAP, mode).record();
        final ShardMap map = ShardMap.decode(bytes, connection.first.market());
        if (null == map)
        {
            throw new StoreException(Result.UNSUPPORTED, "the shard map of store '" + connection.store() + "' cannot be " +
                "decoded: it was written by another version of Belay, or by another program");
        }

        connection.router.onMap(map);

        return map;
    }
}
