package io.belay.kv.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import io.belay.fanout.NodeFollower;
import io.belay.kv.state.MemoryStore;
import io.belay.kv.state.TestCommand;
import io.belay.kv.state.TestShard;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvAnswerDecoder;
import io.belay.sbe.kv.KvHelloEncoder;
import io.belay.sbe.kv.KvPageDecoder;
import io.belay.sbe.kv.KvReadEncoder;
import io.belay.sbe.kv.KvReplicaInfoEncoder;
import io.belay.sbe.kv.KvShardInfoEncoder;
import io.belay.sbe.kv.KvStatisticsEncoder;
import io.belay.sbe.kv.KvStatusDecoder;
import io.belay.sbe.kv.KvStatusEncoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.UpkeepKind;
import io.belay.transport.InboundStream;
import io.belay.transport.MemoryStreams;
import io.belay.transport.OutboundStream;
import io.belay.transport.SourceListener;
import io.belay.transport.internal.ClientShares;
import io.belay.wire.Defect;
import io.belay.wire.FuzzRun;
import io.belay.wire.MessageCorruptor;
import io.belay.wire.MessageGuard;
import io.belay.wire.SampleMessages;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

class StoreServerTest implements StoreServer.Replica
{
    private static final String CHANNEL = "memory";
    private static final int REQUESTS = 1;
    private static final int ANSWERS = 2;
    private static final String ADDRESS = "127.0.0.1:40123";

    private final MemoryStreams streams = new MemoryStreams(512 << 10, 1376);
    private final InboundStream serverInput = streams.inbound(CHANNEL, REQUESTS, SourceListener.NONE);
    private OutboundStream requests = streams.outbound(CHANNEL, REQUESTS);
    private final InboundStream answers = streams.inbound(CHANNEL, ANSWERS, SourceListener.NONE);
    private final TestShard shard = new TestShard(new MemoryStore());
    private final TestLog log = new TestLog();
    private final StoreMaintenance storeMaintenance =
        new StoreMaintenance(new StoreConfig("stock", "stock", 64 << 20, Long.MAX_VALUE, 1), shard.store, shard.applier, log, -1,
        0);
    private final StoreServer server =
        new StoreServer(shard.store, storeMaintenance, new HeatSampler(true),
            (endpoint, streamId) -> streams.outbound(CHANNEL, streamId), this, 0);
    private final List<String> received = new ArrayList<>();
    private boolean isReady = true;
    private boolean isLocal = true;
    private boolean isAwaited;
    private long leasedPosition = NodeFollower.NO_LEASE;
    private long consumedPosition;
    private long first;
    private long nowNs;

    @Override
    public boolean isReady()
    {
        return isReady;
    }

    @Override
    public boolean describe(final KvShardInfoEncoder info)
    {
        return false;
    }

    @Override
    public void describe(final KvStatusEncoder status, final String problem)
    {
        status.conflicts(0).snapshotTxid(0).owner(BooleanType.F).node("alpha").market("stock").trouble("").nodes("");
    }

    @Override
    public void describe(final KvReplicaInfoEncoder info)
    {
        info.instance(1).now(0).format((short)shard.state.format()).newestFormat((short)StoreFormat.NEWEST);
    }

    @Override
    public void describe(final KvStatisticsEncoder statistics)
    {
        statistics.valuesCount(0);
        new CommandStatistics().encodePrefixes(statistics);
    }

    @Override
    public boolean hasNode()
    {
        return true;
    }

    @Override
    public long leasedPosition()
    {
        return leasedPosition;
    }

    @Override
    public boolean hasConsumed(final long position)
    {
        return consumedPosition >= position;
    }

    @BeforeEach
    void begin()
    {
        first = shard.put("a", "1");
        shard.setListener((result) ->
        {
            server.onResult(result);
            storeMaintenance.onResult(result);
        });
    }

    private void work()
    {
        storeMaintenance.beginCycle(true, nowNs, shard.nowMs());
        server.poll(serverInput, isLocal, nowNs);
        isAwaited = server.respond(nowNs);
        storeMaintenance.doWork(false);
    }

    /** Runs the server, and returns the messages that the client receives. */
    private List<String> cycle()
    {
        work();
        received.clear();
        answers.poll(this::onMessage, 1_000);

        return List.copyOf(received);
    }

    private boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        assertEquals(Defect.NONE, MessageGuard.check(buffer, offset, length));
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
        if (KvPageDecoder.TEMPLATE_ID == header.templateId())
        {
            final TestPage page = TestPage.of(buffer, offset, length);
            received.add(page.code() + " at " + (page.timestamp() - first) + " " + page.items());
        }
        else if (KvStatusDecoder.TEMPLATE_ID == header.templateId())
        {
            received.add("ready " + new KvStatusDecoder().wrapAndApplyHeader(buffer, offset, header).ready());
        }
        else if (KvAnswerDecoder.TEMPLATE_ID == header.templateId())
        {
            final KvAnswerDecoder answer = new KvAnswerDecoder().wrapAndApplyHeader(buffer, offset, header);
            received.add(
                "ticket " + answer.ticket() + " " + answer.code() + " count " + answer.count() + " key " + answer.keyLength());
        }

        return true;
    }

    private List<String> hello(final long session, final int streamId, final BooleanType follows, final String endpoint)
    {
        final KvHelloEncoder hello = new KvHelloEncoder()
            .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder())
            .session(session).streamId(streamId).follows(follows).endpoint(endpoint);
        assertTrue(requests.offer(hello.buffer(), 0, hello.limit()));

        return cycle();
    }

    private List<String> hello()
    {
        return hello(TestCommand.SESSION, ANSWERS, BooleanType.F, "");
    }

    private List<String> ask(final KvReadEncoder read)
    {
        assertTrue(requests.offer(read.buffer(), 0, read.limit()));

        return cycle();
    }

    private List<String> get(final ReadMode mode, final long timestamp)
    {
        return ask(TestPage.read(ReadKind.GET, "a", "").mode(mode).timestamp(timestamp));
    }

    private List<String> afterTick()
    {
        assertEquals(List.of(UpkeepKind.TICK), log.commit(shard));

        return cycle();
    }

    @Test
    void shouldNotOpenStreamThatMismatchesTransportOfHello()
    {
        assertEquals(List.of(), hello(1, ANSWERS, BooleanType.T, ADDRESS));
        isLocal = false;
        assertEquals(List.of(), hello(1, ANSWERS, BooleanType.T, ""));
        assertEquals(List.of(), hello(1, ANSWERS, BooleanType.T, "localhost:40123"));
        assertEquals(0, server.sessionCount());

        assertEquals(List.of("ready T"), hello(1, ANSWERS, BooleanType.T, ADDRESS));
        assertEquals(List.of(), hello(1, ANSWERS + 1, BooleanType.T, ADDRESS));
    }

    @Test
    void shouldIgnoreAReadWithTheSessionIdOfAnotherClient()
    {
        hello();
        final KvReadEncoder read = TestPage.read(ReadKind.GET, "a", "").mode(ReadMode.APPLIED);
        assertTrue(streams.outbound(CHANNEL, REQUESTS).offer(read.buffer(), 0, read.limit()));
        assertEquals(List.of(), cycle());

        isLocal = false;
        assertEquals(List.of(), ask(read));
        assertEquals(List.of(), hello());

        isLocal = true;
        assertEquals(List.of("DONE at 0 [a=1]"), ask(read));
    }

    @Test
    void shouldDropReadsWithUnknownSessionOrOversizedBounds()
    {
        assertEquals(List.of(), get(ReadMode.APPLIED, 0));
        hello();
        assertEquals(List.of(), ask(TestPage.read(ReadKind.SCAN, "k".repeat(502), "")));
        assertEquals(List.of(), ask(TestPage.read(ReadKind.SCAN, "", "k".repeat(502))));

        IntStream.rangeClosed(0, 501).forEach((length) ->
            assertEquals(List.of("DONE at 0 [a=1]"), ask(TestPage.read(ReadKind.SCAN, "\0".repeat(length), ""))));
    }

    @Test
    void shouldRefuseSessionsOfOneClientAtItsLimitUntilDisconnectedOnesExpire()
    {
        hello();
        IntStream.range(0, StoreServer.SESSIONS_MAX).forEach((i) -> hello(100 + i, ANSWERS + 1, BooleanType.T, ""));
        assertEquals(ClientShares.SESSIONS_PER_SOURCE_MAX, server.sessionCount());

        nowNs += TimeUnit.SECONDS.toNanos(4);
        assertEquals(List.of(), hello(1, ANSWERS, BooleanType.F, ""));
        nowNs += TimeUnit.SECONDS.toNanos(1);
        cycle();
        assertEquals(1, server.sessionCount());
        assertEquals(List.of("ready T"), hello(1, ANSWERS, BooleanType.F, ""));
        assertFalse(isAwaited);
    }

    @Test
    void shouldServeAnotherClientWhileOneOpensSessionsInALoop()
    {
        IntStream.range(0, StoreServer.SESSIONS_MAX).forEach((i) -> hello(100 + i, ANSWERS + 1, BooleanType.T, ""));
        requests = streams.outbound(CHANNEL, REQUESTS);

        assertEquals(List.of("ready T"), hello());
    }

    @Test
    void shouldRefuseTimestampsBelowTheLimitAndFarAhead()
    {
        shard.put("a", "2");
        shard.upkeep(UpkeepKind.COMPACT, first + 1);
        hello();

        assertEquals(List.of("COMPACTED at 1 []"), get(ReadMode.AT, first));
        assertEquals(List.of("DONE at 1 [a=2]"), get(ReadMode.AT, first + 1));
        assertEquals(List.of(), get(ReadMode.AT, Long.MAX_VALUE));
        assertEquals(List.of("FUTURE at 3 []"), afterTick());
    }

    @Test
    void shouldReportStatusButServeNoReadsUntilReady()
    {
        isReady = false;
        assertEquals(List.of("ready F"), hello());
        assertEquals(List.of(), get(ReadMode.APPLIED, 0));

        isReady = true;
        assertEquals(List.of("DONE at 0 [a=1]"), cycle());
        assertEquals(List.of(), cycle());
    }

    @Test
    void shouldReadNothingOlderThanTheClientHasSeen()
    {
        hello();
        assertEquals(List.of(), get(ReadMode.APPLIED, first + 1));
        assertTrue(isAwaited);

        shard.put("a", "2");
        assertEquals(List.of("DONE at 1 [a=2]"), cycle());
        assertFalse(isAwaited);
    }

    @Test
    void shouldServeLinearizableReadOnlyAfterBarrierSentAfterRequest()
    {
        hello();
        storeMaintenance.requestReadBarrier();
        cycle();
        assertEquals(List.of(), get(ReadMode.CURRENT, 0));
        assertEquals(List.of(), afterTick());

        shard.put("a", "2");
        assertEquals(List.of(), get(ReadMode.CURRENT, 0)); // A repeated request keeps its read barrier.
        assertEquals(List.of("DONE at 3 [a=2]"), afterTick());
        assertEquals(List.of(), ask(TestPage.read(ReadKind.GET, "a", "").mode(ReadMode.CURRENT).ticket(2)));
        assertEquals(List.of("DONE at 4 [a=2]"), afterTick());
    }

    @Test
    void shouldDeferReadAtNearFutureTimestampUntilReached()
    {
        hello();
        final long soon = Hlc.of(100, 0);
        assertEquals(List.of(), get(ReadMode.AT, first + soon));
        assertEquals(List.of(), afterTick());

        shard.put("a", "2");
        shard.passMs(101);
        assertEquals(List.of(), get(ReadMode.AT, first + soon));
        assertEquals(List.of("DONE at " + soon + " [a=2]"), afterTick());
    }

    @Test
    void shouldSendCommandResultsOnlyWhileSessionFollowsThisReplica()
    {
        hello(TestCommand.SESSION, ANSWERS, BooleanType.T, "");
        shard.apply(TestCommand.putting("b", "1").put("c", "1"));
        shard.apply(new TestCommand().expect("a", 0));
        assertEquals(List.of("ticket 2 DONE count 2 key 0", "ticket 3 CONFLICT count 0 key 1"), cycle());

        hello();
        shard.put("a", "2");
        assertEquals(List.of(), cycle());
    }

    @Test
    void shouldKeepTheRequestsOfAClientThatDoesNotReadUntilItDoes()
    {
        shard.put("a", "v".repeat(40_000));
        hello();
        final KvReadEncoder read = TestPage.read(ReadKind.GET, "a", "");
        for (int ticket = 1; ticket <= 30; ticket++)
        {
            assertTrue(requests.offer(read.ticket(ticket).buffer(), 0, read.limit()));
            work();
        }

        int count = cycle().size();
        assertTrue(count < 30);
        for (int i = 0; i < 30 && isAwaited; i++)
        {
            nowNs += TimeUnit.MILLISECONDS.toNanos(50);
            count += cycle().size();
        }

        assertEquals(30, count);
    }

    @Test
    void shouldReadUnderALeaseOnceItsPositionIsConsumed()
    {
        hello();
        leasedPosition = 5;
        consumedPosition = 4;
        assertEquals(List.of(), get(ReadMode.CURRENT, 0));

        shard.put("a", "2");
        leasedPosition = 6;
        consumedPosition = 5;
        assertEquals(List.of("DONE at 1 [a=2]"), cycle());
        assertEquals(List.of(), log.commit(shard));
        assertEquals(List.of(1L, 0L), List.of(server.reads().leaseHitCount(), server.reads().leaseMissCount()));
    }

    @Test
    void shouldTakeABarrierWhenTheLeaseHasEndedBeforeItsPositionWasConsumed()
    {
        hello();
        leasedPosition = 5;
        assertEquals(List.of(), get(ReadMode.CURRENT, 0));

        leasedPosition = NodeFollower.NO_LEASE;
        assertEquals(List.of(), get(ReadMode.CURRENT, 0));
        assertEquals(List.of("DONE at 1 [a=1]"), afterTick());
        assertEquals(List.of(0L, 1L), List.of(server.reads().leaseHitCount(), server.reads().leaseMissCount()));
    }

    @Test
    void shouldTakeABarrierInSpiteOfALeaseWhenAKeyIsDueToExpire()
    {
        shard.apply(new TestCommand().add(OpKind.PUT, "a", "2", 5));
        hello();
        leasedPosition = 0;
        assertEquals(List.of("DONE at 1 [a=2]"), get(ReadMode.CURRENT, 0));

        shard.passMs(6);
        assertEquals(List.of(), get(ReadMode.CURRENT, 0));
        assertEquals(List.of("DONE at " + Hlc.of(6, 0) + " []"), afterTick());
    }

    @Test
    void shouldKeepServingAfterArbitraryRequests()
    {
        shard.apply(TestCommand.putting("a\0", "v".repeat(100_000)).put("k".repeat(500), "").put("\377", ""));
        hello();
        FuzzRun.of("requests to a store", 5_000, (random) ->
        {
            final MessageCorruptor damage = new MessageCorruptor(random);
            final List<String> ends = List.of("", "a", "a\0", "k".repeat(501), "\0".repeat(501));
            final KvReadEncoder read =
                TestPage.read(ReadKind.get((short)random.nextInt(4)), ends.get(random.nextInt(5)), ends.get(random.nextInt(5)))
                .mode(ReadMode.get((short)random.nextInt(3))).timestamp(random.nextBoolean() ? first : damage.value())
                .countMax(damage.value()).valueOffset(damage.value());
            final byte[] sound = 0 == random.nextInt(5) ?
                SampleMessages.of("kv/KvHello") : Arrays.copyOf(read.buffer().byteArray(), read.limit());
            final byte[] request = 0 == random.nextInt(3) ? sound : damage.of(sound);
            isLocal = 0 != random.nextInt(5);
            nowNs += TimeUnit.MILLISECONDS.toNanos(100);
            assertTrue(0 == request.length || requests.offer(new UnsafeBuffer(request), 0, request.length));
            final int count = cycle().size();
            log.commit(shard);

            return 0 == count + cycle().size();
        });

        isLocal = true;
        assertEquals(List.of("DONE at 0 [a=1]"), get(ReadMode.AT, first));
    }
}
