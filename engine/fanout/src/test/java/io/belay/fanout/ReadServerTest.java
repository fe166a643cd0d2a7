package io.belay.fanout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.belay.journal.tools.WalEntries;
import io.belay.transport.InboundStream;
import io.belay.transport.MemoryStreams;
import io.belay.transport.OutboundStream;
import io.belay.transport.ServerConnection;
import io.belay.transport.SourceListener;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A server and its readers on one thread, with in-memory streams and a clock that the test advances. */
class ReadServerTest
{
    private static final String BTC = "BTC-USD";
    private static final String REQUESTS = "aeron:udp?endpoint=server:1";
    private static final String ELSEWHERE = "aeron:udp?endpoint=elsewhere:1";
    private static final String READER = "aeron:udp?endpoint=reader:";
    private static final int STREAM = 1;

    private final MemoryStreams network = new MemoryStreams();
    private final WalEntries btc = new WalEntries(BTC);
    private final FakeLog log = new FakeLog();
    private final List<Throwable> errors = new ArrayList<>();
    private final Map<String, OutboundStream> toReaders = new LinkedHashMap<>();
    private final List<String> read = new ArrayList<>();
    private long nowNs = 1;
    private long nextSession = 100;
    private int nextReader = 1;
    private ReaderException refusal;
    private boolean isOldServer;
    private ReadServer server;
    private InboundStream answers;

    private FrameSource open(final BelayReader.Context wanted)
    {
        if (null != refusal)
        {
            throw refusal;
        }

        return new FakeFrames(log, BTC, isOldServer ? new BelayReader.Context() : wanted);
    }

    @BeforeEach
    void start()
    {
        server = new ReadServer(
            network.inbound(REQUESTS, STREAM, SourceListener.NONE), this::open, this::open, () -> nowNs, errors::add);
        log.add(btc.epochStart(1));
    }

    private OutboundStream open(final String endpoint, final int messageLength)
    {
        final OutboundStream stream = network.outbound(READER + endpoint, STREAM);
        toReaders.put(endpoint, stream);

        return stream;
    }

    private RemoteFrames reader(final BelayReader.Context context)
    {
        return reader(context, "10.0.0.1:" + nextReader++);
    }

    private RemoteFrames reader(final BelayReader.Context context, final String endpoint)
    {
        answers = network.inbound(READER + endpoint, STREAM, SourceListener.NONE);

        return new RemoteFrames(context, List.of(at(REQUESTS, endpoint)), () -> nowNs, () -> nextSession++);
    }

    private ServerConnection at(final String channel, final String endpoint)
    {
        return new ServerConnection(network.outbound(channel, STREAM), answers, endpoint);
    }

    private static String text(final CommittedFrame frame)
    {
        return frame.txid() + " " + frame.buffer().getStringWithoutLengthUtf8(frame.offset(), frame.length());
    }

    private void append(final String... texts)
    {
        for (final String text : texts)
        {
            log.add(btc.frame(text));
        }

        log.committed.put(btc.marketId(), btc.position());
    }

    private void run(final RemoteFrames reader, final long forMs)
    {
        final long endNs = nowNs + TimeUnit.MILLISECONDS.toNanos(forMs);
        while (nowNs < endNs)
        {
            nowNs += 10_000_000;
            server.doWork();
            reader.poll((frame) -> read.add(text(frame)), 100);
        }
    }

    @Test
    void shouldSendReasonForEndingSession()
    {
        refusal = new ReaderException(ReaderException.Code.RETIRED, "deleted");
        final RemoteFrames reader = reader(new BelayReader.Context());
        final ReaderException reported = assertThrows(ReaderException.class, () -> run(reader, 100));
        assertEquals(ReaderException.Code.RETIRED, reported.code());
        assertEquals("deleted", reported.getMessage());

        refusal = null; // The corruption is repaired, and the reader retries.
        append("a");
        run(reader, 500);
        assertEquals(List.of("1 a"), read);
    }

    @Test
    void shouldNotifyReaderReplacedByAnotherWithSameName()
    {
        final RemoteFrames older = reader(new BelayReader.Context().name("risk"));
        run(older, 100);
        final RemoteFrames newer = reader(new BelayReader.Context().name("risk"));
        run(newer, 100);

        assertEquals(ReaderException.Code.REPLACED, assertThrows(ReaderException.class, () -> run(older, 100)).code());
    }

    @Test
    void shouldSendEachCommittedFrameOnce()
    {
        final RemoteFrames reader = reader(new BelayReader.Context());
        append("a", "b");
        log.add(btc.frame("not committed"));
        run(reader, 200);
        assertEquals(List.of("1 a", "2 b"), read);
        assertEquals("alpha", reader.nodeName());

        append("d");
        run(reader, 3_000); // Only heartbeats are exchanged.
        assertEquals(List.of("1 a", "2 b", "3 not committed", "4 d"), read);
        assertEquals(0, reader.reconnectCount());
        assertEquals(List.of(), errors);
    }

    /** The reader has sent its request, but has no response yet. */
    @Test
    void shouldSendFramesCommittedDuringSessionSetup()
    {
        final RemoteFrames reader = reader(new BelayReader.Context());
        append("a");
        reader.poll((frame) -> read.add(text(frame)), 1);
        append("b");
        server.doWork();
        append("c");
        server.doWork();
        run(reader, 500);

        assertEquals(List.of("1 a", "2 b", "3 c"), read);
        assertEquals(0, reader.reconnectCount());
    }

    /** A reader repeats its request until it gets a response. */
    @Test
    void shouldOpenOneSessionForDuplicateRequest()
    {
        final RemoteFrames reader = reader(new BelayReader.Context());
        append("a");
        reader.poll((frame) -> read.add(text(frame)), 0);
        server.doWork();
        final Map<String, OutboundStream> first = Map.copyOf(toReaders);
        nowNs += TimeUnit.SECONDS.toNanos(1);
        reader.poll((frame) -> read.add(text(frame)), 0);
        server.doWork();
        assertEquals(first, toReaders);

        run(reader, 100);
        assertEquals(List.of("1 a"), read);
    }

    /** A lost frame is never skipped silently, whether or not another frame follows it. */
    @Test
    void shouldRequestLostFramesAgain()
    {
        final RemoteFrames reader = reader(new BelayReader.Context());
        append("a");
        run(reader, 100);
        for (final String behind : List.of("c", ""))
        {
            append("lost");
            server.doWork();
            toReaders.values().forEach((stream) -> network.cut(answers, stream.sourceId(), 0));
            network.heal(answers);
            if (!behind.isEmpty())
            {
                append(behind);
            }

            run(reader, 1_000);
        }

        assertEquals(List.of("1 a", "2 lost", "3 c", "4 lost"), read);
        assertEquals(2, reader.reconnectCount());
    }

    @Test
    void shouldRequestLostFirstFrameAgainWhenStartingFromTxid()
    {
        append("a");
        final RemoteFrames reader = reader(new BelayReader.Context().positions(Map.of(BTC, new ReadPosition(0, 0, 1))));
        run(reader, 100);
        append("lost");
        server.doWork();
        toReaders.values().forEach((stream) -> network.cut(answers, stream.sourceId(), 0));
        network.heal(answers);
        append("c");
        run(reader, 1_000);

        assertEquals(List.of("2 lost", "3 c"), read);
    }

    @Test
    void shouldRequestCorruptFrameAgain()
    {
        final RemoteFrames reader = reader(new BelayReader.Context());
        append("a");
        log.flipABit();
        run(reader, 100);
        assertEquals(List.of(), read);

        log.flipABit();
        run(reader, 1_000);
        assertEquals(List.of("1 a"), read);
    }

    @Test
    void shouldRedeliverFrameAfterHandlerThrows()
    {
        final RemoteFrames reader = reader(new BelayReader.Context());
        append("a", "b", "c");
        reader.poll((frame) -> { }, 1);
        server.doWork();
        assertThrows(IllegalStateException.class, () -> reader.poll((frame) ->
        {
            if (2 == frame.txid())
            {
                throw new IllegalStateException("planted");
            }

            read.add(text(frame));
        }, 100));
        run(reader, 500);

        assertEquals(List.of("1 a", "2 b", "3 c"), read);
    }

    /** By then the server has expired the session, and its queued messages are stale. */
    @Test
    void shouldResumeReaderPausedForAMinute()
    {
        final RemoteFrames reader = reader(new BelayReader.Context());
        append("a");
        run(reader, 200);
        for (int i = 0; i < 60; i++)
        {
            append("while it was stalled");
            nowNs += TimeUnit.SECONDS.toNanos(1);
            server.doWork();
        }

        assertEquals(0, server.sessionCount());
        run(reader, 2_000);
        assertEquals(61, read.size(), read::toString);
        assertEquals(61, read.stream().distinct().count());
        assertEquals(1, reader.reconnectCount());
    }

    @Test
    void shouldResumeAfterKnownPosition()
    {
        append("a", "b", "c");
        run(reader(new BelayReader.Context()
            .positions(Map.of(BTC, new ReadPosition(btc.epoch(), btc.position() - 1, 2)))), 200);

        assertEquals(List.of("3 c"), read);
    }

    /** Different threads publish a node's position and txid, so a live reader may start with an older txid. */
    @Test
    void shouldResumeAfterPositionWhoseTxidIsNotKnownYet()
    {
        append("a", "b", "c");
        run(reader(new BelayReader.Context().positions(Map.of(BTC, new ReadPosition(0, btc.position() - 1, 1)))), 200);

        assertEquals(List.of("3 c"), read);
    }

    /** An unrecoverable loss ends the stream. The next session resumes from the reader's position. */
    @Test
    void shouldReconnectWhenServerTimesOutOrRestarts()
    {
        final RemoteFrames reader = reader(new BelayReader.Context());
        append("a");
        run(reader, 200);
        toReaders.values().forEach(OutboundStream::close);
        server.onClose();
        start();
        append("b");
        run(reader, 2_000);

        assertEquals(List.of("1 a", "2 b"), read);
        assertEquals(1, reader.reconnectCount());
    }

    /** The first server's machine is down. Later it returns, and the second server loses its node. */
    @Test
    void shouldTryNextServerWhenOneIsUnresponsiveOrHasNoNode()
    {
        answers = network.inbound(READER + "10.0.0.9:1", STREAM, SourceListener.NONE);
        final RemoteFrames reader = new RemoteFrames(new BelayReader.Context(),
            List.of(at(ELSEWHERE, "10.0.0.9:1"), at(REQUESTS, "10.0.0.9:1")), () -> nowNs, () -> nextSession++);
        append("a");
        run(reader, 4_000);
        assertEquals(List.of("1 a"), read);

        server.onClose();
        toReaders.values().forEach(OutboundStream::close);
        server = new ReadServer(network.inbound(ELSEWHERE, STREAM, SourceListener.NONE), this::open, this::open,
            () -> nowNs, errors::add);
        append("b");
        run(reader, 4_000);
        assertEquals(List.of("1 a", "2 b"), read);
    }

    @Test
    void shouldStartAtAServerThatNeedsSecondsForEachResponse()
    {
        final RemoteFrames reader = reader(new BelayReader.Context());
        append("a");
        for (int i = 0; i < 3; i++)
        {
            reader.poll((frame) -> read.add(text(frame)), 100);
            server.doWork();
            server.doWork();
            nowNs += TimeUnit.SECONDS.toNanos(4);
            reader.poll((frame) -> read.add(text(frame)), 0); // The response has not arrived yet.
        }

        assertEquals(1, reader.startCount());
    }

    @Test
    void shouldStartAtTheNextServerIfTheFirstHasNoNode()
    {
        final ReadServer withoutNode = new ReadServer(network.inbound(ELSEWHERE, STREAM, SourceListener.NONE), this::open,
            this::open, () -> nowNs, errors::add);
        answers = network.inbound(READER + "10.0.0.9:1", STREAM, SourceListener.NONE);
        final RemoteFrames reader = new RemoteFrames(new BelayReader.Context(),
            List.of(at(ELSEWHERE, "10.0.0.9:1"), at(REQUESTS, "10.0.0.9:1")), () -> nowNs, () -> nextSession++);
        append("a");
        refusal = new ReaderException(ReaderException.Code.NO_NODE, "no node runs");
        run(reader, 10);
        withoutNode.doWork();
        withoutNode.doWork();
        refusal = null;

        run(reader, 1_000);

        assertEquals(List.of("1 a"), read);
    }

    @Test
    void shouldNotStartIfNoServerHasANode()
    {
        answers = network.inbound(READER + "10.0.0.9:1", STREAM, SourceListener.NONE);
        final RemoteFrames reader = new RemoteFrames(new BelayReader.Context(),
            List.of(at(REQUESTS, "10.0.0.9:1"), at(REQUESTS, "10.0.0.9:1")), () -> nowNs, () -> nextSession++);
        refusal = new ReaderException(ReaderException.Code.NO_NODE, "no node runs");

        assertEquals(ReaderException.Code.NO_NODE, assertThrows(ReaderException.class, () -> run(reader, 1_000)).code());
    }

    /** Both disks were wiped, so epochs, positions and txids repeat. */
    @Test
    void shouldRejectPositionInDiscardedHistory()
    {
        append("a", "b");
        final RemoteFrames reader = reader(new BelayReader.Context());
        run(reader, 100);
        final ReadPosition last = reader.positions().get(BTC);
        append("c");
        read.clear();
        run(reader(new BelayReader.Context().positions(Map.of(BTC, last))), 100);
        assertEquals(List.of("3 c"), read);

        final ReadPosition earlier = new ReadPosition(last.epoch(), last.position(), last.txid(), last.hlc() - (1 << 16));
        final RemoteFrames stranger = reader(new BelayReader.Context().positions(Map.of(BTC, earlier)));
        assertEquals(ReaderException.Code.ANOTHER_HISTORY,
            assertThrows(ReaderException.class, () -> run(stranger, 100)).code());
    }

    /** Otherwise the reader would appear dead at that server, with an ever-growing lag. */
    @Test
    void shouldTrackPositionOfReaderUsingAnotherServer()
    {
        final Map<String, Map<String, ReadPosition>> reported = new LinkedHashMap<>();
        final ReadServer left = new ReadServer(
            network.inbound(ELSEWHERE, STREAM, SourceListener.NONE), this::open, this::open, () -> nowNs, errors::add);
        left.onReaderAtOtherServer(reported::put);
        answers = network.inbound(READER + "10.0.0.9:1", STREAM, SourceListener.NONE);
        final RemoteFrames reader = new RemoteFrames(new BelayReader.Context().name("risk"),
            List.of(at(REQUESTS, "10.0.0.9:1"), at(ELSEWHERE, "10.0.0.9:1")), () -> nowNs, () -> nextSession++);
        append("a", "b");
        run(reader, 9_000);
        left.doWork();
        assertEquals(Map.of(), reported);

        run(reader, 2_000);
        left.doWork();
        assertEquals(2, reported.get("risk").get(BTC).txid());
        assertEquals(0, left.sessionCount());
    }

    @Test
    void shouldExpireUnresponsiveReader()
    {
        run(reader(new BelayReader.Context()), 200);
        server.doWork();
        assertEquals(1, server.sessionCount());

        nowNs += TimeUnit.SECONDS.toNanos(6);
        server.doWork();
        assertEquals(0, server.sessionCount());
    }

    /** The slow reader's stream fills up. Its remaining frames stay in the log, and the other reader continues. */
    @Test
    void shouldNotBlockOthersForSlowReader()
    {
        final RemoteFrames slow = reader(new BelayReader.Context());
        run(slow, 100);
        read.clear();
        final int count = 20_000;
        for (int i = 0; i < count; i++)
        {
            log.add(btc.frame("a frame of some length " + i));
        }

        log.committed.put(btc.marketId(), btc.position());
        final RemoteFrames fast = reader(new BelayReader.Context());
        while (read.size() < count)
        {
            run(fast, 10);
            assertTrue(nowNs < TimeUnit.SECONDS.toNanos(100), () -> "only " + read.size());
        }

        read.clear();
        while (read.size() < count)
        {
            run(slow, 10);
            assertTrue(nowNs < TimeUnit.SECONDS.toNanos(200), () -> "only " + read.size());
        }

        assertEquals(count, read.stream().distinct().count());
    }

    /** Time spent in the handler does not count towards the timeout. */
    @Test
    void shouldKeepSessionOfSlowReader()
    {
        final RemoteFrames reader = reader(new BelayReader.Context());
        append("a", "b", "c");
        for (int i = 0; i < 100 && read.size() < 3; i++)
        {
            server.doWork();
            reader.poll((frame) ->
            {
                nowNs += TimeUnit.SECONDS.toNanos(2);
                read.add(frame.txid() + "");
            }, 1);
            nowNs += 10_000_000;
        }

        assertEquals(List.of("1", "2", "3"), read);
        assertEquals(0, reader.reconnectCount());
    }

    /** Nobody listens at these endpoints, so the refusals stay pending. */
    @Test
    void shouldLimitTheStreamsToReadersThatItRefuses()
    {
        final int streamsMax = ReadServer.SESSIONS_MAX + ReadServer.REFUSALS_MAX;
        for (int i = 0; i < streamsMax + 10; i++)
        {
            final RemoteFrames reader = reader(new BelayReader.Context());
            answers.close();
            reader.poll((frame) -> { }, 1);
            server.doWork();
        }

        assertEquals(streamsMax, toReaders.size());
        nowNs += TimeUnit.SECONDS.toNanos(3);
        server.doWork();
        assertEquals(ReadServer.SESSIONS_MAX, server.sessionCount());

        final RemoteFrames late = reader(new BelayReader.Context());
        final String refusal = assertThrows(ReaderException.class, () -> run(late, 100)).getMessage();
        assertTrue(refusal.contains("limit of 256 readers"), refusal);

        final RemoteFrames elsewhere = reader(new BelayReader.Context(), "10.0.0.2:1");
        append("a");
        run(elsewhere, 100);
        assertEquals(List.of("1 a"), read);
    }

    @Test
    void shouldSendNothingToInvalidAddress()
    {
        for (final String endpoint : List.of("some.host:1", "10.0.0.1:1|mtu=64", "10.0.0.1", ""))
        {
            run(reader(new BelayReader.Context(), endpoint), 20);
            assertTrue(errors.remove(0).getMessage().contains("not a valid address"));
            errors.clear();
        }

        assertEquals(0, server.sessionCount());
        assertTrue(toReaders.isEmpty());
    }

    @Test
    void shouldReportMalformedMessage()
    {
        network.outbound(REQUESTS, STREAM).offer(btc.frame("not for a server").buffer(), 0, 20);
        server.doWork();

        assertEquals(1, errors.size());
        assertTrue(errors.get(0).getMessage().contains("malformed message"));
    }

    /** Servers up to 0.3.0 take that position for the oldest retained frame. */
    @Test
    void shouldFailBeforeDeletedFirstFrameAlsoAtAnOldServer()
    {
        log.add(btc.at(1, 7, btc.epoch(), btc.hlc()).frame("eighth"));
        append("ninth");
        isOldServer = true;
        final RemoteFrames reader = reader(new BelayReader.Context().positions(Map.of(BTC, ReadPosition.before(1))));

        assertEquals(ReaderException.Code.RETIRED, assertThrows(ReaderException.class, () -> run(reader, 2_000)).code());
        assertEquals(List.of(), read);
    }
}
