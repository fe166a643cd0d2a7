package io.belay.kv;

import io.belay.kv.wire.RangeTable;
import io.belay.kv.wire.UnroutableRanges;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * What all markets of a store record about its ranges. Everything is named by market, except within the range tables.
 *
 * @param first       the market of the first shard.
 * @param map         the shard map, which was read before the shards.
 * @param markets     all markets that a node lists or the map names. Those that are in neither of the last two maps have no
 *                    frames.
 * @param shards      the markets that have frames.
 * @param unreachable for each market whose state is unknown, the reason.
 */
record ShardInventory(
    String first,
    ShardMap map,
    Map<String, List<String>> marketsByNode,
    Set<String> markets,
    Map<String, Shard> shards,
    Map<String, String> unreachable)
{
    /** The state of one shard. */
    record Shard(RangeTable table, UnroutableRanges unroutable, List<StoreLock> locks, boolean hasKeys)
    {
    }

    /** Reads the current state of a store of format 4. The caller holds the connection's lock. */
    static ShardInventory read(final Connection connection)
    {
        final ShardMap map = ShardQueries.map(connection, ReadMode.CURRENT);
        final ReplicaSurvey survey = new ReplicaSurvey(connection, connection.first);
        survey.status();
        final Map<String, List<String>> marketsByNode = survey.marketsByNode();
        if (marketsByNode.isEmpty())
        {
            throw connection.failures.noStore(connection.first);
        }

        final Set<String> markets = new TreeSet<>(map.shards());
        marketsByNode.values().forEach(markets::addAll);
        map.pendingMoves().forEach((move) -> markets.add(move.destination()));
        final ShardInventory inventory =
            new ShardInventory(connection.first.market(), map, marketsByNode, markets, new TreeMap<>(), new TreeMap<>());
        inventory.readShards(connection);

        return inventory;
    }

    private void readShards(final Connection connection)
    {
        final List<ShardConnection> pending = new ArrayList<>();
        final List<ShardConnection> used = new ArrayList<>();
        markets.forEach((market) -> pending.add(connection.router.shard(connection.router.nameOf(market))));
        connection.requestStatus(pending);
        connection.await((nowNs) ->
        {
            pending.stream().filter((shard) -> shard.replicas.isServedOrEmpty() && null != shard.replicas.selected())
                .forEach(used::add);
            pending.removeIf((shard) -> shard.replicas.isServedOrEmpty());
            pending.forEach((shard) -> shard.replicas.probeIfDue(nowNs));

            return pending.isEmpty();
        }, connection.timeoutNs());

        pending.forEach((shard) -> unreachable.put(shard.market(), connection.failures.noStore(shard).getMessage()));
        used.forEach((shard) -> readShard(connection, shard));
    }

    private void readShard(final Connection connection, final ShardConnection shard)
    {
        final Function<ReadSubject, Inspection> inspect =
            (subject) -> ShardQueries.inspect(connection, shard, subject, ReadMode.CURRENT);
        try
        {
            final RangeTable table = RangeTable.decode(inspect.apply(ReadSubject.RANGES).record());
            final UnroutableRanges unroutable = UnroutableRanges.decode(inspect.apply(ReadSubject.UNROUTABLE).record());
            if (null == table || null == unroutable)
            {
                unreachable.put(shard.market(), "its ranges cannot be decoded");

                return;
            }

            shards.put(shard.market(), new Shard(table, unroutable,
                LockResolution.locksIn(connection.router, shard.market(), inspect.apply(ReadSubject.LOCKS)),
                shard.replicas.lastStatus().keys() > 0));
        }
        catch (final StoreException ex)
        {
            if (Result.NO_STORE != ex.result() && Result.NO_OWNER != ex.result())
            {
                throw ex;
            }

            unreachable.put(shard.market(), ex.getMessage());
        }
    }

    /** Converts the name of a shard in a range table to its market. */
    String marketOf(final String name)
    {
        return name.isEmpty() ? first : name;
    }

    /**
     * Returns whether a market has frames but has never begun a transfer. Its table then claims all keys, without holding any.
     */
    boolean isUninitialized(final String market)
    {
        return shards.containsKey(market) && !first.equals(market) && 0 == shards.get(market).table().version();
    }

    /** Returns whether a market is a shard with a valid range table. */
    boolean isShard(final String market)
    {
        return shards.containsKey(market) && !isUninitialized(market);
    }
}
