package io.belay.simulator;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.belay.kv.serve.StoreConfig;
import io.belay.kv.state.MemoryStore;

/** A key-value store on the first market of a world: one replica per node, a few clients, and their faults. */
final class SimStore
{
    private static final int CLIENT_COUNT = 3;
    private static final int HEAL_BEATS_MAX = 300;
    private static final List<Long> HISTORIES_NS = List.of(1_000_000_000L, 5_000_000_000L, 1_800_000_000_000L);
    /** Capacities, from one that is usually full to one that never is. */
    private static final List<Long> SIZES = List.of(8_000L, 20_000L, 60_000L, 64_000_000L);

    private final SimWorld world;
    private final SimRandom random;
    private final SimShard shard;
    private final long historyNs;
    private final long sizeBytes;
    /** The running replicas. */
    private final Map<SimNode, SimStoreReplica> replicas = new LinkedHashMap<>();
    /** The files left by replicas that are not running. */
    private final Map<SimNode, MemoryStore> files = new LinkedHashMap<>();
    private final List<SimStoreClient> clients = new ArrayList<>();
    /** Commands that ended without a response. */
    private final Deque<byte[]> doubts = new ArrayDeque<>();

    private byte[] snapshot;
    private long sessionCount;
    private long answered;
    private boolean isRunning;

    SimStore(final SimWorld world)
    {
        this.world = world;
        random = world.random();
        shard = new SimShard(world, world.ledger().market(world.markets().get(0).marketId()));
        historyNs = random.any(HISTORIES_NS);
        sizeBytes = random.any(SIZES);
    }

    /** Starts the replicas and clients that are not running. */
    void start()
    {
        isRunning = true;
        world.nodes().stream().filter((node) -> !replicas.containsKey(node)).forEach(this::start);
        while (clients.size() < CLIENT_COUNT)
        {
            clients.add(new SimStoreClient(world, shard));
        }
    }

    private void start(final SimNode node)
    {
        final StoreConfig config =
            new StoreConfig("store", shard.market.definition.name(), random.oneIn(4) ? random.any(SIZES) : sizeBytes, historyNs,
            0);
        final MemoryStore left = files.remove(node);
        replicas.put(node, new SimStoreReplica(world, shard, node,
            null == left ? SimStoreReplica.restore(snapshot, shard.market.definition.marketId()) : left, config));
    }

    /**
     * Returns whether plain appends may go to a market. A shard skips frames that are not commands, unless they are its first
     * frame.
     */
    boolean acceptsPlainAppends(final long marketId)
    {
        return marketId != shard.market.definition.marketId() || shard.txid() > 0;
    }

    long nextSession()
    {
        return ++sessionCount;
    }

    void onAnswered(final long timestamp)
    {
        answered = Math.max(answered, timestamp);
    }

    /** Returns the newest timestamp that any client has received. */
    long answered()
    {
        return answered;
    }

    void onDoubt(final byte[] command)
    {
        doubts.add(command);
    }

    /** Returns an earlier command for any client to resend, or null if there is none. */
    byte[] anyOldCommand()
    {
        return doubts.isEmpty() ? shard.anyCommand() : doubts.poll();
    }

    /** Runs a duty cycle of every replica and client. */
    void step()
    {
        if (isRunning)
        {
            replicas.values().forEach(SimStoreReplica::step);
            clients.forEach(SimStoreClient::step);
        }
    }

    private SimStoreReplica anyReplica()
    {
        return random.any(List.copyOf(replicas.values()));
    }

    void work()
    {
        final SimStoreReplica replica = anyReplica();
        if (null != replica && random.nextBoolean())
        {
            replica.step();
        }
        else
        {
            random.any(clients).step();
        }
    }

    void use()
    {
        final SimStoreClient client = random.any(clients);
        client.write(random.nextInt(4));
        client.read();
        client.step();
        for (int i = random.nextInt(4); i > 0; i--)
        {
            world.round();
        }
    }

    void commit()
    {
        final SimStoreReplica replica = anyReplica();
        if (random.oneIn(3))
        {
            replicas.values().forEach(SimStoreReplica::requestSnapshot);
        }
        else if (null != replica)
        {
            replica.fillTransaction();
        }
    }

    void onSnapshot(final byte[] stored)
    {
        snapshot = stored;
    }

    /** Kills or starts a replica. A killed replica is usually restarted immediately. */
    void killOrStart()
    {
        final SimNode node = random.any(world.nodes());
        final SimStoreReplica replica = replicas.remove(node);
        if (null != replica)
        {
            files.put(node, replica.die());
        }

        if (random.oneIn(4))
        {
            world.inject(Fault.REPLACED_DISK, () -> "the file of the store replica at " + node + " is deleted");
            files.remove(node);
        }

        if (null == replica || !random.oneIn(4))
        {
            start(node);
        }
    }

    void disturb()
    {
        final SimStoreReplica replica = anyReplica();
        final int index = random.nextInt(CLIENT_COUNT);
        if (random.oneIn(8))
        {
            clients.get(index).die();
            clients.set(index, new SimStoreClient(world, shard));
        }
        else if (null != replica && random.oneIn(4))
        {
            final long durationNs = random.nextLong(SimNode.REPLICA_TIMEOUT_NS);
            world.inject(Fault.PROCESS_PAUSE, () -> replica + " is paused for " + durationNs / 1_000_000 + " ms");
            replica.pause(durationNs);
        }
        else
        {
            replicas.values().forEach(SimStoreReplica::step);
            clients.forEach(SimStoreClient::loseAnswers);
        }
    }

    /**
     * Checks, once all faults are healed, that every client can write and read and that every replica catches up. Then stops the
     * store.
     */
    void heal()
    {
        start();
        for (final SimStoreClient client : clients)
        {
            final long doneCount = client.doneCount();
            await(() -> client + " makes no progress", () ->
            {
                final boolean isServed = client.doneCount() > doneCount && client.hasRead();
                client.write(!isServed && client.isIdle() ? 2 : 0);
                client.read();

                return isServed && client.isIdle();
            });
        }

        final long txid = shard.txid();
        replicas.values()
            .forEach((replica) -> await(() -> replica + " is stuck at txid " + replica.txid(), () -> replica.txid() >= txid));
        isRunning = false;
    }

    private void await(final Supplier<String> failure, final BooleanSupplier condition)
    {
        world.passUntil(HEAL_BEATS_MAX, condition);
        Property.ALIVE.check(condition.getAsBoolean(), failure);
    }
}
