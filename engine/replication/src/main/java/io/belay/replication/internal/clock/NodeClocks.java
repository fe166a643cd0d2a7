package io.belay.replication.internal.clock;

import io.belay.wire.MarketId;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** What a node compares with the clocks of the other nodes: its wall clock, and the timestamps of the stores' shards. */
public final class NodeClocks
{
    public final ClockGuard guard;
    public final List<StoreClock> stores = new ArrayList<>();
    private final Long2ObjectHashMap<StoreClock> storesByShard = new Long2ObjectHashMap<>();

    /**
     * @param guard       the wall clock of the node's hybrid logical clock.
     * @param firstShards for each market of a store that has several, the market of its first shard.
     */
    public NodeClocks(final ClockGuard guard, final Map<String, String> firstShards)
    {
        this.guard = guard;
        addShards(firstShards);
    }

    /** Adds shards, and the stores that had only one market. Once the owner agent runs, only its thread may call this. */
    public void addShards(final Map<String, String> firstShards)
    {
        firstShards.values().stream().distinct().sorted().map(MarketId::of).filter((first) -> null == storeOf(first))
            .forEach((first) -> stores.add(new StoreClock(first)));
        stores.forEach((store) -> storesByShard.put(store.marketId, store));
        firstShards.forEach((market, first) -> storesByShard.put(MarketId.of(market), storeOf(MarketId.of(first))));
    }

    /** Returns the store of which a market is a shard, or null. */
    public StoreClock storeOf(final long marketId)
    {
        return storesByShard.get(marketId);
    }
}
