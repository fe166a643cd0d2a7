package io.belay.simulator;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.fanout.CommittedFrame;
import io.belay.kv.serve.StoreConfig;
import io.belay.kv.state.CommandResult;
import io.belay.clock.Hlc;
import io.belay.kv.state.MemoryStore;
import io.belay.kv.state.OrderedStore;
import io.belay.kv.state.Table;
import io.belay.kv.state.Tables;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.Holding;
import io.belay.kv.wire.RangeTable;
import io.belay.kv.wire.ShardDuties;
import io.belay.kv.wire.StoreFormat;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The replicas of one shard of a sharded store. It compares them, and keeps what the most advanced one has applied. */
final class SimShardReplicas implements SimStoreReplica.Observer
{
    final SimMarket market;

    private final SimWorld world;
    private final SimVersions versions;
    private final StoreConfig config;
    private final Map<SimNode, SimStoreReplica> replicas = new LinkedHashMap<>();
    private final Map<SimNode, MemoryStore> files = new LinkedHashMap<>();
    /** The nodes at which the shard has had a frame. The replicas of the others only wait for one. */
    private final Set<SimNode> usedAt = new LinkedHashSet<>();
    /** The digest and the clock after each frame. */
    private final List<List<Long>> states = new ArrayList<>();

    private RangeTable table = RangeTable.ORIGINAL;
    private List<String> heldKeys = List.of();
    private byte[] snapshot;
    private String lastResult = "";
    private long clock;
    private long historyAfter;
    private boolean hasUnfinishedWork;

    SimShardReplicas(final SimWorld world, final SimVersions versions, final StoreConfig config)
    {
        this.world = world;
        this.versions = versions;
        this.config = config;
        market = world.ledger().market(MarketId.of(config.market()));
        usedAt.addAll(isFirst() ? world.nodes() : List.of());
    }

    private boolean isFirst()
    {
        return config.market().equals(config.markets().get(0));
    }

    /** Returns the name of the shard in frames. */
    String name()
    {
        return isFirst() ? StoreFormat.FIRST_SHARD : config.market();
    }

    void start(final SimNode node)
    {
        if (!replicas.containsKey(node))
        {
            final MemoryStore left = files.remove(node);
            final MemoryStore tables = null != left ? left :
                SimStoreReplica.restore(usedAt.contains(node) ? snapshot : null, market.definition.marketId());
            replicas.put(node, new SimStoreReplica(world, this, node, tables, config, -world.shardedStore().nextId()));
        }
    }

    void step()
    {
        for (final SimNode node : world.nodes())
        {
            final SimStoreReplica replica = replicas.get(node);
            if (null != replica && usedAt.contains(node))
            {
                replica.step();
            }
            else if (null != replica && replica.isUsed())
            {
                replicas.remove(node).close();
                files.remove(node);
                usedAt.add(node);
                start(node);
            }
        }
    }

    /** Returns the replica at a node, or null if it is not running. */
    SimStoreReplica at(final SimNode node)
    {
        return replicas.get(node);
    }

    void kill(final SimNode node, final boolean losesFile)
    {
        if (replicas.containsKey(node))
        {
            files.put(node, replicas.remove(node).die());
        }
        if (losesFile)
        {
            world.inject(Fault.REPLACED_DISK, () -> "the file of " + this + " at " + node + " is deleted");
            files.remove(node);
        }
    }

    ShardDuties duties(final SimNode node)
    {
        return replicas.containsKey(node) && usedAt.contains(node) ? replicas.get(node).duties() : ShardDuties.NONE;
    }

    long txid()
    {
        return states.size();
    }

    long clock()
    {
        return clock;
    }

    /** Returns the timestamp after which the shard has all of its history. */
    long historyAfter()
    {
        return historyAfter;
    }

    boolean holds(final String key)
    {
        return heldKeys.contains(key);
    }

    /** Returns whether the shard has a lock, a decision, a fence or a pending change of the map. */
    boolean hasUnfinishedWork()
    {
        return hasUnfinishedWork;
    }

    /** Returns whether the replicas at the nodes that store the shard have applied a txid. */
    boolean haveApplied(final long txid)
    {
        final long marketId = market.definition.marketId();
        return world.ownersOf(marketId).stream().flatMap((owner) -> world.holders(marketId, owner.epoch()).stream())
            .allMatch((nodeId) -> replicas.get(world.node(nodeId)).txid() >= txid);
    }

    @Override
    public SimMarket market()
    {
        return market;
    }

    @Override
    public OrderedStore observe(final MemoryStore tables)
    {
        return new OrderedStore()
        {
            @Override
            public Tables.Cursor cursor(final Table name)
            {
                return tables.cursor(name);
            }

            @Override
            public DirectBuffer get(final Table name, final DirectBuffer key)
            {
                return tables.get(name, key);
            }

            @Override
            public void put(final Table name, final DirectBuffer key, final DirectBuffer value)
            {
                tables.put(name, key, value);
                if (Table.CURRENT == name)
                {
                    versions.onWritten(key, value);
                }
            }

            @Override
            public void delete(final Table name, final DirectBuffer key)
            {
                tables.delete(name, key);
            }

            @Override
            public void commit()
            {
                tables.commit();
            }
        };
    }

    @Override
    public void onResult(final CommandResult result, final VersionedStore store)
    {
        lastResult = result.code() + (result.isDuplicate() ? " again" : "");
    }

    @Override
    public void onFrame(final SimStoreReplica replica, final CommittedFrame frame, final VersionedStore store)
    {
        if (frame.txid() != store.state().txid())
        {
            return; // The replica is waiting for the first use, and applies nothing.
        }

        store.flush();
        final List<Long> state = List.of(store.state().digest(), store.state().clock());
        if (frame.txid() <= txid())
        {
            Property.ALIKE.checkEqual(states.get((int)frame.txid() - 1), state, () -> replica + " after txid " + frame.txid());
            return;
        }

        states.add(state);
        final SimFrameKind kind = SimFrameKind.of(frame.buffer(), frame.offset(), frame.length());
        world.tally().onStoreAnswer("frame " + kind + " " + lastResult);
        world.trace(() -> this + " applies " + kind + " at " + store.state().clock() + ": " + lastResult + ", TTL clock " +
            Hlc.millis(store.ttlClock().now()) + (store.ttlClock().isPaused() ? " (paused)" : ""));
        onNewState(store);
    }

    private void onNewState(final VersionedStore store)
    {
        if (table.version() != store.routing().table().version() || (isFirst() && 1 == txid()))
        {
            table = store.routing().table();
            world.trace(() -> this + " has the ranges " + table);
            final List<String> before = heldKeys;
            heldKeys = SimVersions.KEYS.stream()
                .filter((key) -> table.holdings().value(table.holdings().indexOf(key.getBytes(UTF_8))).isHeld()).toList();
            heldKeys.stream().filter((key) -> !before.contains(key)).forEach((key) -> checkAcquired(key, store));
        }

        final List<Holding> holdings = table.holdings().values();
        clock = store.state().clock();
        historyAfter = holdings.stream().mapToLong(Holding::historyAfter).reduce(store.state().compacted(), Math::max);
        hasUnfinishedWork = !store.locks().isEmpty() || store.hasDecisions() || store.routing().hasOperation() ||
            holdings.stream().anyMatch((holding) -> Holding.Status.FENCED == holding.status());
    }

    private void checkAcquired(final String key, final VersionedStore store)
    {
        Property.OWNED.checkEqual(List.of(this), world.shardedStore().holdersOf(key), () -> "the holders of key " + key);

        final DirectBuffer stored = store.get(new UnsafeBuffer(key.getBytes(UTF_8)), Long.MAX_VALUE);
        Property.OWNED.checkEqual(describe(versions.liveAt(key, Long.MAX_VALUE)),
            describe(null == stored ? null : versions.decode(key, stored)), () -> "key " + key + " as " + this + " acquires it");
    }

    private static String describe(final SimVersions.Written version)
    {
        return null == version ? "no value" : version + (version.hasTtl() ? " with a TTL" : "");
    }

    @Override
    public void onSnapshot(final byte[] stored)
    {
        snapshot = stored;
    }

    @Override
    public String toString()
    {
        return "shard " + market;
    }
}
