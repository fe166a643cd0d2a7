package io.belay.simulator;

import static io.belay.simulator.SimKeys.bytes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

import io.belay.clock.Hlc;
import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.Result;
import io.belay.kv.SimulatedStoreClient;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvPageDecoder;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;

/** A client process of the key-value store, which runs the production client's duty cycle. It has at most one read in flight. */
final class SimStoreClient
{
    /** Few keys, so that commands conflict. Some are prefixes of others, and some contain bytes that are escaped or negative. */
    private static final List<String> KEYS = List.of("00", "61", "6100", "610001", "6101", "6162", "62", "62ff", "80", "ff");
    private static final long TIMEOUT_NS = 3_000_000_000L;
    private static final int PENDING_WRITES_MAX = 8;
    private static final int SPAN_MS_MAX = 3_000;

    private final SimWorld world;
    private final SimRandom random;
    private final SimShard shard;
    private final long session;
    private final SimNode home;
    private final SimShardLog log;
    private final SimulatedStoreClient client;
    private final List<SimReceiver> receivers = new ArrayList<>();
    /** Command ids by ticket. Compactions have no entry. */
    private final Map<Long, SimShard.Id> ids = new HashMap<>();

    private int pendingWrites;
    private long doneCount;
    /** The newest timestamp of a response or page. */
    private long answered;
    /** Timestamp of the last page, at which transactions start. */
    private long readAt;
    private SimStoreRead read;
    private long readCount;
    private long readNs;

    SimStoreClient(final SimWorld world, final SimShard shard)
    {
        this.world = world;
        this.shard = shard;
        random = world.random();
        session = world.store().nextSession();
        home = random.any(world.nodes());
        log = new SimShardLog(world, shard.market);
        final List<String> nodes = world.nodes().stream().map(SimNode::name).toList();
        final SimulatedStoreClient.Endpoints endpoints = new SimulatedStoreClient.Endpoints(
            nodes, random.oneIn(3) ? random.any(nodes) : null, (name) -> dial(world.nodes().get(nodes.indexOf(name))));
        client = new SimulatedStoreClient(session, TIMEOUT_NS, endpoints, log, this::onAnswer);
    }

    private SimulatedStoreClient.Line dial(final SimNode node)
    {
        final int streamId = (int)session * world.nodes().size() + node.nodeId;
        final SimReceiver receiver = world.network().fromStore(streamId).listen(home.nodeId, null, SimReceiver.ALL_SOURCES);
        receivers.add(receiver);

        return new SimulatedStoreClient.Line(
            world.network().toStore(node.nodeId).open(home.nodeId, (message) -> { }), receiver, streamId);
    }

    void step()
    {
        final long nowNs = world.nowNs();
        read = nowNs - readNs < TIMEOUT_NS ? read : null;
        client.poll(nowNs, null != read || (pendingWrites > 0 && !client.isWritable(nowNs)));
        for (; pendingWrites > 0 && client.isWritable(nowNs); pendingWrites--)
        {
            submit();
        }

        final KvPageDecoder page = null == read ? null : client.page(nowNs);
        if (null != page)
        {
            onPage(page);
        }
    }

    /** Requests further commands, which are generated once they can be sent. */
    void write(final int count)
    {
        pendingWrites = Math.min(PENDING_WRITES_MAX, pendingWrites + count);
    }

    private void submit()
    {
        final byte[] old = random.oneIn(5) ? world.store().anyOldCommand() : null;
        if (null != old)
        {
            ids.put(client.submitAgain(old), SimShard.Id.of(old));
        }
        else if (random.oneIn(25))
        {
            client.submitCompaction(aboutNow());
        }
        else
        {
            final Batch batch = new Batch();
            final long start = 0 != readAt && random.nextBoolean() ? readAt : client.seen();
            for (int i = random.nextInt(4); i >= 0; i--)
            {
                addAny(batch, start);
            }

            final long ticket = client.submit(batch, start);
            ids.put(ticket, new SimShard.Id(session, ticket));
        }
    }

    private void addAny(final Batch batch, final long start)
    {
        final String key = random.any(KEYS);
        final Duration life = random.oneIn(3) ? Duration.ofMillis(1 + random.nextInt(SPAN_MS_MAX)) : null;
        final SimKeys.Item item = shard.keys.get(key, start);
        switch (random.nextInt(12))
        {
            case 0, 1 -> batch.expect(bytes(key), null == item ? 0 : item.timestamp());
            case 2, 3 -> SimulatedStoreClient.readRange(batch, bytes(anyBound()), bytes(anyBound()));
            case 4 -> batch.expire(bytes(key), life);
            case 5 -> batch.delete(bytes(key));
            case 6 -> SimulatedStoreClient.deleteRange(batch, bytes(anyBound()), bytes(anyBound()));
            default -> batch.put(bytes(key), bytes(random.oneIn(10) ? "" : HexFormat.of().toHexDigits(random.nextLong())), life);
        }
    }

    private String anyBound()
    {
        return random.oneIn(3) ? "" : random.any(KEYS);
    }

    /** Returns a random timestamp near the present, usually in the past. */
    private long aboutNow()
    {
        return Math.max(1, client.seen() + Hlc.of(SPAN_MS_MAX / 20, 0) - random.nextLong(Hlc.of(SPAN_MS_MAX, 0)));
    }

    private void onAnswer(final Answer answer)
    {
        final SimShard.Id id = ids.remove(answer.ticket());
        world.trace(() -> this + " gets the response to " + (null == id ? "its compaction" : id) + ": " + answer);
        world.tally().onStoreAnswer("client " + answer.result());
        onHeard(answer.timestamp());
        doneCount += answer.isDone() ? 1 : 0;
        if (null != id && Result.UNKNOWN == answer.result() && 0 == answer.timestamp())
        {
            world.store().onDoubt(answer.command());
        }
        else if (null != id && Result.UNKNOWN != answer.result())
        {
            shard.onClientResponse(this, id, new SimShard.Response(
                answer.result().name(), answer.timestamp(), answer.count(), SimKeys.text(answer.key())));
        }
    }

    private void onHeard(final long timestamp)
    {
        answered = Math.max(answered, timestamp);
        world.store().onAnswered(timestamp);
    }

    void read()
    {
        if (null == read)
        {
            final ReadMode mode = random.any(List.of(ReadMode.APPLIED, ReadMode.CURRENT, ReadMode.AT));
            final ReadKind kind = random.any(List.of(ReadKind.GET, ReadKind.SCAN, ReadKind.REVERSE_SCAN));
            read = new SimStoreRead(++readCount, mode, kind, ReadKind.GET == kind ? random.any(KEYS) : anyBound(), anyBound(),
                1 + random.nextInt(KEYS.size()), ReadMode.AT == mode ? aboutNow() : client.seen(),
                ReadMode.CURRENT == mode ? world.store().answered() : answered);
            readNs = world.nowNs();
            client.read(kind, read.countMax(), mode, read.timestamp(), bytes(read.from()), bytes(read.to()));
        }
    }

    private void onPage(final KvPageDecoder page)
    {
        world.trace(() -> this + " gets the response to " + read + ": " + page.code() + " " + page.timestamp());
        world.tally().onStoreAnswer("read " + read.mode() + " " + page.code());
        read.check(page, shard);
        read = null;
        if (KvCode.DONE == page.code())
        {
            readAt = page.timestamp();
            onHeard(readAt);
        }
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
        return 0 == pendingWrites && ids.isEmpty();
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
