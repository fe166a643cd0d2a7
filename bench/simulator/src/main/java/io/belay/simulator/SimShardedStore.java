package io.belay.simulator;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.clock.Hlc;
import io.belay.kv.BelayStore;
import io.belay.kv.LockResolver;
import io.belay.kv.RangeMover;
import io.belay.kv.Result;
import io.belay.kv.ShardMap;
import io.belay.kv.StoreException;
import io.belay.kv.serve.StoreConfig;
import io.belay.kv.wire.ShardDuties;
import io.belay.kv.wire.StoreFormat;
import io.belay.replication.MarketDefinition;
import io.belay.simulator.SimOperation.Write;
import io.belay.simulator.SimShardClient.Query;
import io.belay.simulator.SimStoreProcess.Mishap;
import io.belay.simulator.SimStoreProcess.Trap;
import io.belay.support.internal.log.Loggers;
import org.agrona.collections.MutableBoolean;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A key-value store on all replicated markets of a world: replicas, a lock resolver and a range mover at each node, clients, and
 * their faults. All of them run the production code.
 */
final class SimShardedStore implements AutoCloseable
{
    static final long MS = 1_000_000L;

    private static final String NAME = "store";
    private static final int CLIENT_COUNT = 4;
    private static final int REBUILD_COUNT = 20;
    private static final int HEAL_BEATS_MAX = 600;
    private static final int SKEW_MS_MAX = 3_000;
    private static final long CLIENT_TIMEOUT_NS = 3_000 * MS;
    /** These two are as in {@code belay kv serve}. */
    private static final long SERVICE_TIMEOUT_NS = 10_000 * MS;
    private static final long SERVICE_RETRY_NS = 500 * MS;
    /** Long enough for another mover to take over. */
    private static final long STALL_NS_MAX = 5_000 * MS;
    private static final long LARGE_SIZE = 64_000_000L;
    private static final long LONG_HISTORY_NS = 1_800_000 * MS;
    private static final List<Long> SIZES = List.of(12_000L, 60_000L, LARGE_SIZE, LARGE_SIZE, LARGE_SIZE);
    private static final List<Long> HISTORIES_NS = List.of(1_000 * MS, 5_000 * MS, LONG_HISTORY_NS);

    /** Commands that have ended with an unknown outcome. */
    final Deque<Doubt> doubts = new ArrayDeque<>();

    private final SimWorld world;
    private final SimRandom random;
    private final SimVersions versions;
    private final SimShardWorkload workload;
    private final List<String> markets;
    private final List<SimShardReplicas> shards = new ArrayList<>();
    private final List<SimShardClient> clients = new ArrayList<>();
    private final List<Service> services = new ArrayList<>();
    private final Map<SimFrameKind, Trap> traps = new EnumMap<>(SimFrameKind.class);
    private final Map<Integer, SimOperation> operations = new LinkedHashMap<>();

    private long sizeBytes;
    private long eventCount;
    private int lastId;
    /** A replica that starts derives the TTL clock from its wall clock, so TTLs are exact only until that can be wrong. */
    private long ttlsTrustedUntilNs = Long.MAX_VALUE;
    private boolean isRunning;

    /** A command in doubt, as any client can resend it. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared or changed.
    record Doubt(SimOperation operation, byte[] command)
    {
    }

    /** Runs a lock resolver or a range mover while a replica at its node has work for it, and restarts it after a failure. */
    private final class Service
    {
        private final String role;
        private final SimNode node;
        private final Predicate<ShardDuties> isNeeded;
        private final Function<BelayStore, Consumer<Map<String, ShardDuties>>> factory;

        private SimStoreProcess process;
        private long restartNs;

        Service(
            final String role,
            final SimNode node,
            final Predicate<ShardDuties> isNeeded,
            final Function<BelayStore, Consumer<Map<String, ShardDuties>>> factory)
        {
            this.role = role;
            this.node = node;
            this.isNeeded = isNeeded;
            this.factory = factory;
        }

        private boolean hasWork()
        {
            return shards.stream().anyMatch((shard) -> isNeeded.test(shard.duties(node)));
        }

        void step()
        {
            if (null != process && !process.hasEnded())
            {
                process.step();
                restartNs = world.nowNs() + SERVICE_RETRY_NS;
            }
            else if (world.nowNs() >= restartNs && hasWork())
            {
                process = new SimStoreProcess(
                    world, role, node, new BelayStore.Context(NAME).timeoutNs(SERVICE_TIMEOUT_NS), this::run);
            }
        }

        private void run(final BelayStore client)
        {
            final Consumer<Map<String, ShardDuties>> service = factory.apply(client);
            while (true)
            {
                process.await(this::hasWork);
                final Map<String, ShardDuties> duties = new TreeMap<>();
                shards.forEach((shard) -> duties.put(shard.name(), shard.duties(node)));
                service.accept(duties);
            }
        }
    }

    SimShardedStore(final SimWorld world)
    {
        this.world = world;
        random = world.random();
        versions = new SimVersions(world);
        workload = new SimShardWorkload(this, random);
        markets = world.markets().stream().filter((market) -> 2 == market.w()).map(MarketDefinition::name).toList();
    }

    /** Starts a store with a random configuration, and usually splits it before the first fault. */
    void start()
    {
        if (!random.oneIn(3))
        {
            world.nodes().forEach((node) -> node.jump(random.nextLong(-SKEW_MS_MAX, SKEW_MS_MAX)));
        }
        start(random.any(SIZES), random.any(HISTORIES_NS), StoreFormat.NEWEST);
        replaceDeadClients();
        if (!random.oneIn(4))
        {
            move(clients.get(0), "c", markets.get(2));
            move(clients.get(0), "e", markets.get(1));
        }
    }

    /** Starts a large store with a long history, exact clocks and no clients. */
    void startForScenario()
    {
        world.nodes().forEach((node) -> node.driftClock(0));
        start(LARGE_SIZE, LONG_HISTORY_NS, StoreFormat.DEFAULT);
    }

    private void start(final long size, final long historyNs, final int format)
    {
        isRunning = true;
        sizeBytes = size;
        markets.forEach((market) -> shards.add(new SimShardReplicas(
            world, versions, new StoreConfig(NAME, market, size, historyNs, 0, format, markets))));
        startReplicas();
        for (final SimNode node : world.nodes())
        {
            services.add(new Service(
                "lock resolver", node, ShardDuties::needsResolver, (client) -> new LockResolver(client)::doWork));
            final int pacePercent = 0 == world.nodes().indexOf(node) % 2 ? 100 : RangeMover.DEFAULT_PACE_PERCENT;
            services.add(new Service("range mover", node, ShardDuties::needsMover, (client) ->
                new RangeMover(client, pacePercent,
                    Loggers.to((text) -> world.trace(() -> "the mover at " + node + ": " + text)))::doWork));
        }
        await("the store is not created", () -> shards.get(0).txid() > 0);
    }

    void startReplicas()
    {
        shards.forEach((shard) -> world.nodes().forEach(shard::start));
    }

    /** @param onlyNode the node of the only replicas to use, or null for any. */
    SimShardClient addClient(final SimNode onlyNode)
    {
        final SimShardClient client = new SimShardClient(world, random.any(world.nodes()),
            new BelayStore.Context(NAME).timeoutNs(CLIENT_TIMEOUT_NS).copy(null == onlyNode ? null : onlyNode.name()));
        clients.add(client);
        return client;
    }

    private void replaceDeadClients()
    {
        clients.removeIf((client) -> client.process.hasEnded());
        while (clients.size() < CLIENT_COUNT)
        {
            // With three nodes, no node has all shards.
            addClient(2 == world.nodes().size() && random.oneIn(5) ? random.any(world.nodes()) : null);
        }
    }

    /** Moves the keys from a given one to the end of its range, in a world without faults. */
    void move(final SimShardClient client, final String key, final String market)
    {
        client.add((same) -> client.change((planner) -> planner.split(key.getBytes(UTF_8), market)));
        await("a move does not end", client::isIdle);
    }

    int nextId()
    {
        return ++lastId;
    }

    List<String> markets()
    {
        return markets;
    }

    Map<String, String> firstShards()
    {
        return markets.stream().collect(Collectors.toMap((market) -> market, (market) -> markets.get(0)));
    }

    /** @param name the name of the shard in frames. */
    SimShardReplicas shard(final String name)
    {
        return shards.get(name.isEmpty() ? 0 : markets.indexOf(name));
    }

    List<SimShardReplicas> holdersOf(final String key)
    {
        return shards.stream().filter((shard) -> shard.holds(key)).toList();
    }

    List<Long> clocks()
    {
        return shards.stream().map(SimShardReplicas::clock).toList();
    }

    boolean hasHistoryAfter(final long timestamp)
    {
        return shards.stream().allMatch((shard) -> shard.historyAfter() <= timestamp);
    }

    /**
     * Returns whether a pin may have expired, or may have been overridden for lack of space, since the shards had some clocks.
     */
    boolean mayOverride(final List<Long> earlierClocks, final Duration duration)
    {
        return LARGE_SIZE != sizeBytes || IntStream.range(0, shards.size()).anyMatch((i) -> 0 != earlierClocks.get(i) &&
            shards.get(i).clock() - earlierClocks.get(i) >= Hlc.of(duration.toMillis(), 0));
    }

    /** A shard skips frames that are not commands, unless they are its first frame. */
    boolean acceptsPlainAppends(final long marketId)
    {
        return shards.stream().noneMatch((shard) -> marketId == shard.market.definition.marketId() && 0 == shard.txid());
    }

    SimOperation begin(final SimOperation.Kind kind)
    {
        final SimOperation operation = new SimOperation(nextId(), kind);
        operation.begun = ++eventCount;
        operation.begunNs = world.nowNs();
        operations.put(operation.id, operation);
        return operation;
    }

    void end(final SimOperation operation)
    {
        operation.ended = Math.min(operation.ended, ++eventCount);
        world.tally().onStoreAnswer("completed " + operation.kind);
    }

    void setTrap(final SimFrameKind kind, final Mishap mishap, final long durationNs)
    {
        traps.put(kind, new Trap(mishap, durationNs));
    }

    boolean hasTrap(final SimFrameKind kind)
    {
        return traps.containsKey(kind);
    }

    Trap takeTrap(final SimFrameKind kind)
    {
        return traps.remove(kind);
    }

    /** Runs a duty cycle of every replica, and resumes the processes that are due. */
    void step()
    {
        if (isRunning)
        {
            shards.forEach(SimShardReplicas::step);
            services.forEach(Service::step);
            clients.forEach((client) -> client.process.step());
        }
    }

    List<SimStoreProcess> processes()
    {
        return Stream.concat(services.stream().map((service) -> service.process), clients.stream().map((client) ->
            client.process))
            .filter((process) -> null != process && !process.hasEnded()).toList();
    }

    void use()
    {
        replaceDeadClients();
        clients.stream().filter((client) -> client.isIdle() && !random.oneIn(3)).forEach((client) -> client.add(workload::use));
        for (int i = random.nextInt(24); i >= 0; i--)
        {
            world.advance(random.nextLong(MS));
            world.round();
        }
        if (random.oneIn(4))
        {
            world.pass(random.nextLong(600 * MS));
        }
    }

    void changeShards()
    {
        Stream.ofNullable(random.any(clients.stream().filter(SimShardClient::isIdle).toList()))
            .forEach((client) -> client.add(workload::changeShards));
    }

    void setAnyTrap()
    {
        setTrap(random.any(List.of(SimFrameKind.values())), random.any(List.of(Mishap.values())), random.nextLong(STALL_NS_MAX));
    }

    void disturbReplica()
    {
        final SimShardReplicas shard = random.any(shards);
        final SimNode node = random.any(world.nodes());
        final SimStoreReplica replica = shard.at(node);
        if (null == replica || random.oneIn(3))
        {
            ttlsTrustedUntilNs = Math.min(ttlsTrustedUntilNs, world.nowNs());
            shard.kill(node, random.oneIn(4));
            if (null == replica || !random.oneIn(4))
            {
                shard.start(node);
            }
        }
        else if (random.nextBoolean())
        {
            final long durationNs = random.nextLong(SimNode.REPLICA_TIMEOUT_NS);
            world.inject(Fault.PROCESS_PAUSE, () -> replica + " is paused for " + durationNs / MS + " ms");
            replica.pause(durationNs);
        }
        else
        {
            replica.fillTransaction();
            replica.requestSnapshot();
        }
    }

    void disturbProcess()
    {
        final SimStoreProcess process = random.any(processes());
        if (null != process && random.oneIn(4))
        {
            process.die();
        }
        else if (null != process && random.oneIn(3))
        {
            process.pause(random.nextLong(STALL_NS_MAX));
        }
        else
        {
            shards.forEach(SimShardReplicas::step);
            processes().forEach(SimStoreProcess::loseResponses);
        }
    }

    /** Checks, once all faults are healed, that all work ends and every client makes progress. Then checks the history. */
    void heal()
    {
        traps.clear();
        processes().forEach(SimStoreProcess::wake);
        startReplicas();
        await("a call does not end", () -> clients.stream().allMatch(SimShardClient::isIdle));
        awaitQuiet();

        replaceDeadClients();
        complete(clients.get(0), this::checkRouting);
        clients.forEach((client) -> complete(client, this::useAllShards));
        await("keys do not expire", () -> SimVersions.KEYS.stream().map((key) -> versions.liveAt(key, Long.MAX_VALUE))
            .noneMatch((version) -> null != version && version.hasTtl()));
        awaitQuiet();
        for (final SimShardReplicas shard : shards)
        {
            final long txid = shard.txid();
            await("a replica of " + shard + " is stuck", () -> shard.haveApplied(txid));
        }

        close();
        new SimSerialCheck(versions, operations).run(ttlsTrustedUntilNs);
        checkRebuilds(REBUILD_COUNT);
    }

    void checkRebuilds(final int count)
    {
        try
        {
            new SimStoreRebuild(world, shards.stream().map((shard) -> shard.market).toList()).run(count);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    void awaitQuiet()
    {
        await("a lock, a decision, a fence or a change of the shards is left",
            () -> shards.stream().noneMatch(SimShardReplicas::hasUnfinishedWork));
    }

    /** Repeats a task until it ends without an exception. */
    private void complete(final SimShardClient client, final Consumer<SimShardClient> task)
    {
        final MutableBoolean isDone = new MutableBoolean();
        await(client.process + " makes no progress", () ->
        {
            if (!isDone.get() && client.isIdle())
            {
                client.add(task.andThen((same) -> isDone.set(true)));
            }
            return isDone.get();
        });
    }

    private void useAllShards(final SimShardClient client)
    {
        client.awaitResponses();
        client.read(Query.ALL);
        final long newest = SimVersions.KEYS.stream().flatMap((key) -> versions.of(key).keySet().stream()).reduce(0L, Math::max);
        long position = 0;
        while (position < newest)
        {
            position = client.pollWatch();
        }

        try
        {
            client.transact(List.of(Query.ALL), List.of(Write.put("a0"), Write.put("c1"), Write.put("e0")));
        }
        catch (final StoreException ex)
        {
            if (Result.FULL != ex.result())
            {
                throw ex;
            }
        }
    }

    /** Checks that the shards hold the keys that the map gives them, and reject exactly the keys that its rules reject. */
    private void checkRouting(final SimShardClient client)
    {
        final ShardMap map = client.client().shards().map();
        for (final String key : SimVersions.KEYS)
        {
            Property.OWNED.checkEqual(List.of(shard(map.shardOf(key.getBytes(UTF_8)))), holdersOf(key),
                () -> "the holders of key " + key + " in " + map);
            if (key.startsWith(SimVersions.RULE_PREFIX))
            {
                final boolean isRejected = map.rules().stream().anyMatch((rule) ->
                    rule.partitions().stream().noneMatch((partition) -> key.startsWith(rule.prefix() + partition)));
                Property.OWNED.check(isRejected == isUnroutable(client, key) &&
                    (!isRejected || null == versions.liveAt(key, Long.MAX_VALUE)),
                    () -> "key " + key + " does not follow " + map.rules());
            }
        }
    }

    private static boolean isUnroutable(final SimShardClient client, final String key)
    {
        try
        {
            client.read(Query.get(key));
            return false;
        }
        catch (final StoreException ex)
        {
            if (Result.UNROUTABLE != ex.result())
            {
                throw ex;
            }
            return true;
        }
    }

    /** Runs the world until a condition holds. Time passes slowly at first, as it does for a short call. */
    void await(final String failure, final BooleanSupplier condition)
    {
        final long startNs = world.nowNs();
        while (!condition.getAsBoolean())
        {
            final long waitedNs = world.nowNs() - startNs;
            Property.SETTLED.check(waitedNs < HEAL_BEATS_MAX * SimNode.HEARTBEAT_NS, () -> failure);
            if (world.isCalm())
            {
                correctClocks();
            }
            world.advance(Math.min(SimNode.HEARTBEAT_NS / 8, MS + waitedNs / 100));
            world.round();
        }
        world.check();
    }

    /** Unless the nodes compare their clocks, shards that are a minute apart need an operator who sets all clocks ahead. */
    private void correctClocks()
    {
        if (world.mix().comparesClocks())
        {
            world.nodes().forEach((node) -> node.jump(0));
            return;
        }

        final long newestMs = Hlc.millis(Collections.max(clocks()));
        world.nodes().stream().filter((node) -> newestMs - node.wallMs() > StoreFormat.SKEW_MS_MAX / 2)
            .forEach((node) -> node.jump(newestMs - world.wallMs()));
    }

    /** Stops the store, and ends the threads of its processes. */
    @Override
    public void close()
    {
        isRunning = false;
        processes().forEach(SimStoreProcess::close);
    }
}
