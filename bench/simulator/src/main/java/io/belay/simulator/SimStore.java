package io.belay.simulator;

import io.belay.fanout.CommittedFrame;
import io.belay.kv.serve.StoreConfig;
import io.belay.kv.state.CommandResult;
import io.belay.kv.state.MemoryStore;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvPinEncoder;
import io.belay.sbe.kv.KvTransactionEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.Operation;
import org.agrona.ExpandableArrayBuffer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** A key-value store on the first market of a world: one replica per node, a few clients, and their faults. */
final class SimStore implements SimStoreReplica.Observer
{
    private static final int CLIENT_COUNT = 3;
    private static final int LAG_ROUNDS = 6;
    private static final int HEAL_BEATS_MAX = 300;
    private static final List<Long> HISTORIES_NS = List.of(1_000_000_000L, 5_000_000_000L, 1_800_000_000_000L);
    /** Capacities, from one that is usually full to one that never is. */
    private static final List<Long> SIZES = List.of(4_000L, 20_000L, 60_000L, 64_000_000L, 64_000_000L);
    private static final int USES_BEFORE_UPGRADE_MAX = 60;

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

    /** The results of the frame that a replica is applying. */
    private final List<SimShard.Step> steps = new ArrayList<>();
    /** The format in which the store is created. */
    private int format;
    private byte[] snapshot;
    private long sessionCount;
    /** The number of uses after which clients upgrade a store of format 3. */
    private long usesUntilUpgrade;
    private boolean isRunning;

    SimStore(final SimWorld world)
    {
        this.world = world;
        random = world.random();
        shard = new SimShard(world, world.ledger().market(world.markets().get(0).marketId()));
        historyNs = random.any(HISTORIES_NS);
        sizeBytes = random.any(SIZES);
        final boolean isOld = !random.nextBoolean();
        usesUntilUpgrade = random.oneIn(3) ? Long.MAX_VALUE : random.nextInt(USES_BEFORE_UPGRADE_MAX);
        format = isOld ? StoreFormat.OLDEST : 0 == usesUntilUpgrade % 2 ? StoreFormat.DEFAULT : StoreFormat.STRICT_TTLS;
        if (random.oneIn(3))
        {
            world.nodes().forEach((node) -> node.driftClock(0)); // TTLs are checked exactly only if no clock runs fast.
        }
    }

    SimShard shard()
    {
        return shard;
    }

    boolean isUpgradeDue()
    {
        return usesUntilUpgrade <= 0;
    }

    /** Starts the replicas and clients that are not running. */
    void start()
    {
        isRunning = true;
        world.nodes().stream().filter((node) -> !replicas.containsKey(node)).forEach(this::start);
        while (clients.size() < CLIENT_COUNT)
        {
            clients.add(newClient());
        }
    }

    private SimStoreClient newClient()
    {
        return new SimStoreClient(world, shard, random.oneIn(5), random.oneIn(3) ? random.any(world.nodes()) : null);
    }

    /** Starts the replicas of a large store of format 4, with exact clocks and without clients. */
    void startForScenario()
    {
        isRunning = true;
        format = StoreFormat.DEFAULT;
        for (final SimNode node : world.nodes())
        {
            node.driftClock(0);
            start(node, Collections.max(SIZES));
        }
    }

    /** Replaces a replica with one that replays the log. */
    void restartForScenario(final SimNode node)
    {
        replicas.remove(node).die();
        start(node, Collections.max(SIZES));
    }

    SimStoreReplica replicaAt(final SimNode node)
    {
        return replicas.get(node);
    }

    private void start(final SimNode node)
    {
        start(node, random.oneIn(4) ? random.any(SIZES) : sizeBytes);
    }

    private void start(final SimNode node, final long replicaSizeBytes)
    {
        final StoreConfig config =
            new StoreConfig("store", shard.market.definition.name(), replicaSizeBytes, historyNs, 0, format);
        final MemoryStore left = files.remove(node);
        replicas.put(node, new SimStoreReplica(world, this, node,
            null == left ? SimStoreReplica.restore(snapshot, shard.market.definition.marketId()) : left, config,
            -nextSession()));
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
        usesUntilUpgrade--;
        final SimStoreClient client = random.any(clients);
        client.write(random.nextInt(4));
        client.read();
        client.step();
        if (random.nextBoolean())
        {
            random.any(clients).get();
        }

        if (random.oneIn(8))
        {
            client.watch();
        }

        if (!shard.isUpgraded() && shard.txid() > 0 && random.oneIn(6))
        {
            appendInNewFormat();
        }

        for (int i = random.nextInt(4); i > 0; i--)
        {
            world.round();
        }

        if (random.oneIn(4))
        {
            world.pass(random.nextLong(2 * SimNode.HEARTBEAT_NS));
        }
    }

    /** Appends a frame of format 4, which a store must skip until it is upgraded. A correct client would not send it. */
    private void appendInNewFormat()
    {
        final long marketId = shard.market.definition.marketId();
        final SimClient client = random.any(
            world.clients().stream().filter((each) -> 0 == each.clientId && each.isReady() && each.node.owns(marketId)).toList());
        if (null != client)
        {
            client.append(marketId, random.oneIn(3) ? encodePin() : encodePut("00", 0));
        }
    }

    private byte[] encodePin()
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final int length = new KvPinEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .session(nextSession()).ticket(1).pin(1).timestamp(shard.clock()).durationMs(1_000).limit();

        return Arrays.copyOf(buffer.byteArray(), length);
    }

    /** Encodes a KvTransaction that puts an empty value, and that has no client and no send time. */
    byte[] encodePut(final String key, final long ttlMs)
    {
        final long session = nextSession();
        final byte[] bytes = SimKeys.bytes(key);
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final KvTransactionEncoder transaction = new KvTransactionEncoder()
            .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .session(session).ticket(1).client(session).sequence(1).start(shard.clock()).attempt(1);
        transaction.opsCount(1).next().number(ttlMs).keyLength(bytes.length).kind(Operation.PUT);
        final int length = transaction.putBytes(bytes, 0, bytes.length).limit();

        return Arrays.copyOf(buffer.byteArray(), length);
    }

    /**
     * Lets a replica fall behind while commands are applied elsewhere, and has linearizable reads wait for it when it continues.
     * Sometimes all wall clocks are set forward meanwhile.
     */
    void lag()
    {
        final SimStoreReplica replica = anyReplica();
        if (null != replica)
        {
            final long durationNs = random.nextLong(2 * SimNode.HEARTBEAT_NS);
            world.inject(Fault.PROCESS_PAUSE, () -> replica + " is paused for " + durationNs / 1_000_000 + " ms");
            replica.pause(durationNs);
            if (random.oneIn(3))
            {
                final long stepMs = random.nextLong(2L * SimExpiry.TTL_MS_MAX);
                world.inject(Fault.CLOCK_JUMP, () -> "all wall clocks are set forward by " + stepMs + " ms");
                world.nodes().forEach((node) -> node.jump(node.wallMs() - world.wallMs() + stepMs));
            }

            for (int i = 0; i < LAG_ROUNDS; i++)
            {
                random.any(clients).write(1);
                world.round();
            }

            world.pass(durationNs / 2);
            clients.forEach(SimStoreClient::read);
            clients.forEach(SimStoreClient::get);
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

    @Override
    public SimMarket market()
    {
        return shard.market;
    }

    @Override
    public void onState(final SimStoreReplica replica, final VersionedStore store)
    {
        shard.checkState(replica, store);
    }

    @Override
    public void onWallClockTrusted(final long ttlClock)
    {
        shard.expiry.onWallClockTrusted(ttlClock);
    }

    @Override
    public void onResult(final CommandResult result, final VersionedStore store)
    {
        steps.add(shard.stepOf(result, store));
    }

    @Override
    public void onFrame(final SimStoreReplica replica, final CommittedFrame frame, final VersionedStore store)
    {
        shard.onApplied(replica, frame, steps, store);
        steps.clear();
    }

    @Override
    public void onSnapshot(final byte[] stored)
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
            clients.set(index, newClient());
        }
        else if (null != replica && random.oneIn(4))
        {
            final long durationNs = random.nextLong(SimNode.REPLICA_TIMEOUT_NS);
            world.inject(Fault.PROCESS_PAUSE, () -> replica + " is paused for " + durationNs / 1_000_000 + " ms");
            replica.pause(durationNs);
        }
        else if (random.nextBoolean())
        {
            clients.get(index).loseNextAppend();
        }
        else
        {
            replicas.values().forEach(SimStoreReplica::step);
            clients.forEach(SimStoreClient::loseAnswers);
        }
    }

    /**
     * Checks, once all faults are healed, that every client can write and read, that keys expire, and that every replica and
     * watch catches up. Then stops the store.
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

        if (shard.isUpgraded())
        {
            shard.expiry.checkAllExpire();
        }

        final long txid = shard.txid();
        final long clock = shard.clock();
        clients.forEach((client) -> await(() -> "the watch of " + client + " is stuck", () -> client.hasWatchedUpTo(clock)));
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
