package io.belay.simulator;

import static io.belay.simulator.SimKeys.bytes;

import io.belay.clock.Hlc;
import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.Result;
import io.belay.kv.SimulatedStoreClient;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvPageDecoder;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A client process of the key-value store, which runs the production client's duty cycle. It pipelines commands and gets, and has
 * at most one other read, one watch and one pin.
 */
final class SimStoreClient
{
    private static final long TIMEOUT_NS = 3_000_000_000L;
    private static final int PENDING_WRITES_MAX = 8;
    private static final int IN_FLIGHT_MAX = 16;
    private static final int SPAN_MS_MAX = 3_000;

    private final SimWorld world;
    private final SimRandom random;
    private final SimShard shard;
    private final long session;
    private final SimNode home;
    private final SimShardLog log;
    private final SimulatedStoreClient client;
    private final SimBatchGenerator generator;
    /** Whether the client behaves like release 4599dc31, which sends only KvCommands. */
    private final boolean isOld;
    private final List<SimReceiver> receivers = new ArrayList<>();
    /** The commands in flight, by ticket. Compactions, pins and upgrades have no entry. */
    private final Map<Long, Submitted> commands = new HashMap<>();
    private final Map<Long, Get> gets = new HashMap<>();
    /** The client's own commands that the store has decided, by ticket. */
    private final NavigableMap<Long, Decided> decided = new TreeMap<>();

    private int pendingWrites;
    private long doneCount;
    /** The newest timestamp of a response or page. */
    private long answered;
    /** Timestamp of the last page, at which transactions start. */
    private long readAt;
    private SimStoreRead read;
    private long readCount;
    private long readNs;
    private SimStoreWatch watch;
    /** The pinned timestamp, or 0. */
    private long pinned;
    private long lastTicket;

    /**
     * @param isOwn     false for a command that is resent.
     * @param isOrdered whether the command was submitted in format 4, which keeps such commands in order.
     */
    private record Submitted(SimCommand.Id id, boolean isOwn, boolean isOrdered)
    {
    }

    private record Decided(long timestamp, boolean isOrdered)
    {
    }

    /** @param lastTicket the last command that was submitted before the get. */
    private record Get(SimStoreRead read, long lastTicket)
    {
    }

    /** @param onlyNode the node of the only replica to use, or null for any. */
    SimStoreClient(final SimWorld world, final SimShard shard, final boolean isOld, final SimNode onlyNode)
    {
        this.world = world;
        this.shard = shard;
        this.isOld = isOld;
        random = world.random();
        session = world.store().nextSession();
        home = random.any(world.nodes());
        generator = new SimBatchGenerator(random, shard);
        log = new SimShardLog(world, shard.market);
        final List<String> nodes = world.nodes().stream().map(SimNode::name).toList();
        final SimulatedStoreClient.Endpoints endpoints = new SimulatedStoreClient.Endpoints(
            nodes, null == onlyNode ? null : onlyNode.name(), (name) -> dial(world.nodes().get(nodes.indexOf(name))));
        client = new SimulatedStoreClient(session, TIMEOUT_NS, endpoints, log, this::onAnswer);
    }

    private SimulatedStoreClient.ReplicaStreams dial(final SimNode node)
    {
        final int streamId = (int)session * world.nodes().size() + node.nodeId;
        final SimReceiver receiver = world.network().fromStore(streamId).listen(home.nodeId, null, SimReceiver.ALL_SOURCES);
        receivers.add(receiver);

        return new SimulatedStoreClient.ReplicaStreams(
            world.network().toStore(shard.market, node.nodeId).open(home.nodeId, (message) -> { }), receiver, streamId);
    }

    void step()
    {
        final long nowNs = world.nowNs();
        read = nowNs - readNs < TIMEOUT_NS ? read : null;
        client.poll(nowNs, null != read || (pendingWrites > 0 && !client.isWritable(nowNs)));
        for (; pendingWrites > 0 && (client.isWritable(nowNs) || mayQueue()); pendingWrites--)
        {
            submit(nowNs);
        }

        final KvPageDecoder page = null == read ? null : client.page(nowNs);
        if (null != page)
        {
            onPage(SimPage.of(page));
        }

        if (null != watch && !watch.poll())
        {
            closeWatch();
        }
    }

    private boolean usesNewFormat()
    {
        return !isOld && client.isUpgraded();
    }

    /** Returns whether the client may queue a command although it cannot send it now. */
    private boolean mayQueue()
    {
        return usesNewFormat() && client.hasLogOpened() && commands.size() < IN_FLIGHT_MAX / 2;
    }

    /** Requests further commands, which are generated once they can be sent. */
    void write(final int count)
    {
        pendingWrites = Math.min(PENDING_WRITES_MAX, pendingWrites + count);
    }

    private void submit(final long nowNs)
    {
        final byte[] old = random.oneIn(5) ? world.store().anyOldCommand() : null;
        if (!client.isWritable(nowNs))
        {
            onSubmitted(client.submitLater(generator.next(client.seen(), true, false), nowNs));
        }
        else if (null != old && (usesNewFormat() || !SimCommand.isTransaction(old)))
        {
            commands.put(client.submitAgain(old), new Submitted(SimCommand.of(old).id(), false, false));
        }
        else if (random.oneIn(20))
        {
            client.submitCompaction(aboutNow());
        }
        else if (usesNewFormat() && random.oneIn(12))
        {
            changePin();
        }
        else if (!client.isUpgraded() && world.store().isUpgradeDue() && random.oneIn(3))
        {
            client.submitUpgrade();
        }
        else
        {
            final long start = 0 != readAt && random.nextBoolean() ? readAt : client.seen();
            final Batch batch = generator.next(start, usesNewFormat(), true);
            onSubmitted(isOld ? client.submitInOldFormat(batch, start) : client.submit(batch, start));
        }
    }

    private void onSubmitted(final long ticket)
    {
        lastTicket = ticket;
        commands.put(ticket, new Submitted(new SimCommand.Id(session, ticket), true, usesNewFormat()));
    }

    /** Sets, renews or releases the pin. Sometimes it abandons the pin and sets another. */
    private void changePin()
    {
        final boolean isRelease = 0 != pinned && random.oneIn(3);
        pinned = isRelease || (0 != pinned && random.nextBoolean()) ? pinned : Math.min(aboutNow(), client.seen());
        client.submitPin(pinned, isRelease ? 0 : 1 + random.nextInt(10 * SPAN_MS_MAX));
        pinned = isRelease ? 0 : pinned;
    }

    /** Returns a random timestamp near the present, usually in the past. */
    private long aboutNow()
    {
        return Math.max(1, client.seen() + Hlc.of(SPAN_MS_MAX / 20, 0) - random.nextLong(Hlc.of(SPAN_MS_MAX, 0)));
    }

    private void onAnswer(final Answer answer)
    {
        final Submitted command = commands.remove(answer.ticket());
        final Get get = gets.remove(answer.ticket());
        world.trace(() -> this + " gets the response to ticket " + answer.ticket() + ": " + answer);
        answered = Math.max(answered, answer.timestamp());
        if (null != get)
        {
            onGet(get, answer);
        }
        else if (null != command)
        {
            onCommand(command, answer);
        }
    }

    private void onCommand(final Submitted command, final Answer answer)
    {
        world.tally().onStoreAnswer("client " + answer.result());
        doneCount += answer.isDone() ? 1 : 0;
        if (Result.UNKNOWN == answer.result())
        {
            if (0 == answer.timestamp())
            {
                world.store().onDoubt(answer.command());
            }

            return;
        }

        final SimShard.Response response = new SimShard.Response(answer.result().name(), answer.timestamp(), answer.count(),
            SimKeys.text(answer.key()), IntStream.range(0, answer.sumCount()).mapToObj(answer::sum).toList());
        shard.onClientResponse(this, command.id, response, answer.w());
        if (command.isOwn && response.isDecision())
        {
            checkOrder(answer.ticket(), new Decided(answer.timestamp(), command.isOrdered));
        }
    }

    /** A command whose outcome is unknown is not checked, because it may take effect at any time. */
    private void checkOrder(final long ticket, final Decided command)
    {
        decided.forEach((otherTicket, other) -> Property.ORDERED.check(
            !command.isOrdered || !other.isOrdered || (otherTicket < ticket) == (other.timestamp < command.timestamp),
            () -> "the tickets " + ticket + " and " + otherTicket + " of " + this + " are decided at " + command.timestamp +
                " and " + other.timestamp));
        decided.put(ticket, command);
    }

    private void onGet(final Get get, final Answer answer)
    {
        world.tally().onStoreAnswer("pipelined get " + answer.result());
        if (Result.NO_STORE != answer.result() && Result.NO_OWNER != answer.result())
        {
            get.read.check(SimPage.of(answer), shard);
            Property.ORDERED.check(commands.keySet().stream().allMatch((ticket) -> ticket > get.lastTicket) &&
                decided.headMap(get.lastTicket, true).values().stream().allMatch((each) -> each.timestamp <= answer.timestamp()),
                () -> get + " of " + this + " is served as of " + answer.timestamp() + ", before an earlier command");
        }
    }

    /** Begins a read, unless one is in flight. A linearizable read must see all that any replica has applied before. */
    void read()
    {
        if (null == read)
        {
            final ReadMode mode = random.any(List.of(ReadMode.APPLIED, ReadMode.CURRENT, ReadMode.AT));
            final ReadKind kind = random.any(List.of(ReadKind.GET, ReadKind.SCAN, ReadKind.REVERSE_SCAN));
            final long at = ReadMode.AT != mode ? client.seen() : 0 != pinned && random.nextBoolean() ? pinned : aboutNow();
            read = new SimStoreRead(++readCount, mode, kind, ReadKind.GET == kind ? generator.anyKey() : generator.anyBound(),
                generator.anyBound(), 1 + random.nextInt(SimBatchGenerator.KEYS.size()), at,
                ReadMode.CURRENT == mode ? shard.clock() : answered);
            readNs = world.nowNs();
            client.read(kind, read.countMax(), mode, read.timestamp(), bytes(read.from()), bytes(read.to()));
        }
    }

    /** Submits a pipelined get. */
    void get()
    {
        if (!isOld && gets.size() < IN_FLIGHT_MAX)
        {
            final String key = generator.anyKey();
            final long ticket = client.submitGet(bytes(key));
            gets.put(ticket,
                new Get(new SimStoreRead(ticket, ReadMode.CURRENT, ReadKind.GET, key, "", 1, 0, shard.clock()), lastTicket));
        }
    }

    private void onPage(final SimPage page)
    {
        world.trace(() -> this + " gets the response to " + read + ": " + page.code() + " " + page.timestamp());
        world.tally().onStoreAnswer("read " + read.mode() + " " + page.code());
        read.check(page, shard);
        read = null;
        if (KvCode.DONE == page.code())
        {
            readAt = page.timestamp();
            answered = Math.max(answered, readAt);
        }
    }

    /** Replaces the watch. Some watches begin in the middle of a command's changes, as one does after a full page. */
    void watch()
    {
        closeWatch();
        if (usesNewFormat() && 0 != client.seen())
        {
            final long timestamp = random.nextBoolean() ? client.seen() : Math.min(aboutNow(), client.seen());
            watch = new SimStoreWatch(world, client.openChanges(), generator.anyBound(), generator.anyBound(), timestamp,
                random.oneIn(4) ? generator.anyKey() : "");
        }
    }

    private void closeWatch()
    {
        if (null != watch)
        {
            watch.close();
            watch = null;
        }
    }

    /** Returns whether the client's watch, if it has one, has reached a timestamp. */
    boolean hasWatchedUpTo(final long timestamp)
    {
        return null == watch || watch.timestamp() >= timestamp;
    }

    void loseNextAppend()
    {
        log.loseNextAppend();
    }

    /** Drops responses, as a replica does when a stream is back-pressured. */
    void loseAnswers()
    {
        for (final SimReceiver receiver : receivers)
        {
            receiver.lanes().stream().filter((lane) -> lane.loseTail(1 + random.nextInt(3)) > 0)
                .forEach((lane) -> world.inject(Fault.LOST_MESSAGES, () -> lane + " loses its last messages"));
        }
    }

    long doneCount()
    {
        return doneCount;
    }

    boolean hasRead()
    {
        return 0 != readAt;
    }

    boolean isIdle()
    {
        return 0 == pendingWrites && commands.isEmpty() && gets.isEmpty();
    }

    void die()
    {
        world.inject(Fault.CLIENT_DEATH, () -> this + " dies");
        log.die();
    }

    @Override
    public String toString()
    {
        return "store client " + session;
    }
}
