package io.belay.fanout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.belay.journal.tools.WalEntries;
import io.belay.sbe.reader.ReadPlacesDecoder;
import io.belay.transport.InboundStream;
import io.belay.transport.MemoryStreams;
import io.belay.transport.MessageHandler;
import io.belay.transport.OutboundStream;
import io.belay.transport.ServerConnection;
import io.belay.transport.SourceListener;
import io.belay.wire.Entry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The lag that local and remote readers report, with streams in memory and a clock that the test advances. */
class ReaderLagTest
{
    private static final String BTC = "BTC-USD";
    private static final String SERVER = "server";
    private static final String READER = "10.0.0.1:1";
    private static final long STEP_NS = 10_000_000;

    private final MemoryStreams network = new MemoryStreams();
    private final WalEntries btc = new WalEntries(BTC);
    private final FakeLog log = new FakeLog();
    private final List<Throwable> errors = new ArrayList<>();
    private final InboundStream requests = network.inbound(SERVER, 1, SourceListener.NONE);
    private final InboundStream replies = network.inbound(READER, 1, SourceListener.NONE);
    private OutboundStream toReader;
    private long nowNs = 1;
    private long nextSession = 100;
    private long appendedCount;
    private long deliveredCount;
    private ReadServer server;
    private RemoteFrames reader;

    @BeforeEach
    void start()
    {
        log.add(btc.epochStart(1));
        append(0);
        server = server(requests);
        reader = new RemoteFrames(new BelayReader.Context(),
            List.of(new ServerConnection(network.outbound(SERVER, 1), replies, READER)), () -> nowNs, () -> nextSession++);
    }

    @AfterEach
    void checkErrors()
    {
        assertEquals(List.of(), errors);
    }

    private ReadServer server(final InboundStream input)
    {
        return new ReadServer(input, this::open, (wanted) -> new FakeFrames(log, BTC, wanted), () -> nowNs, errors::add);
    }

    private OutboundStream open(final String endpoint, final int messageLength)
    {
        toReader = network.outbound(endpoint, 1);

        return toReader;
    }

    private void append(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            log.add(btc.frame("order"));
        }

        appendedCount += count;
        log.committed.put(btc.marketId(), btc.position());
        log.committedTxids.put(btc.marketId(), appendedCount);
    }

    private void run(final int steps, final int limit)
    {
        for (int i = 0; i < steps; i++)
        {
            nowNs += STEP_NS;
            server.doWork();
            reader.poll((frame) -> deliveredCount++, limit);
        }
    }

    private void assertUnknown()
    {
        assertEquals(BelayReader.UNKNOWN_LAG, reader.lagFrames());
        assertFalse(reader.isAtHead());
    }

    @Test
    void shouldNotKnowTheLagAtAReleasedServer()
    {
        server = server(ReleasedServerInput.of(requests));
        append(3);
        run(300, 100);

        assertEquals(3, deliveredCount);
        assertEquals(0, reader.reconnectCount());
        assertUnknown();
    }

    @Test
    void shouldSendNoNewMessageToAReaderThatDoesNotProbe()
    {
        reader.poll((frame) -> { }, 1);
        append(3);
        for (int i = 0; i < 100; i++)
        {
            nowNs += STEP_NS;
            server.doWork();
        }

        final List<Integer> templateIds = new ArrayList<>();
        replies.poll((buffer, offset, length, sourceId) -> templateIds.add(Entry.templateId(buffer, offset)), 100);
        assertTrue(templateIds.size() > 4);
        assertTrue(templateIds.stream().allMatch((id) -> id <= ReadPlacesDecoder.TEMPLATE_ID), templateIds::toString);
    }

    @Test
    void shouldNotKnowTheLagWithoutAServer()
    {
        assertUnknown();
        run(5, 100);
        assertTrue(reader.isAtHead());

        nowNs += RemoteFrames.SERVER_TIMEOUT_NS + 1;
        reader.poll((frame) -> { }, 100);
        assertUnknown();
    }

    @Test
    void shouldKeepItsSessionWhileALongFrameArrives()
    {
        final SlowLink link = new SlowLink();
        reader = new RemoteFrames(new BelayReader.Context(),
            List.of(new ServerConnection(network.outbound(SERVER, 1), link, READER)), () -> nowNs, () -> nextSession++);
        run(5, 100);
        final long session = nextSession;
        append(1);

        link.isInAMessage = true;
        run(300, 100);
        assertUnknown();
        link.isInAMessage = false;
        run(5, 100);

        assertEquals(1, deliveredCount);
        assertEquals(session, nextSession, "the reader has started another session");
    }

    /** Delivers only fragments while it is in a message. */
    private final class SlowLink implements InboundStream
    {
        private boolean isInAMessage;
        private long fragmentCount;

        @Override
        public int poll(final MessageHandler handler, final int countLimit)
        {
            fragmentCount += isInAMessage ? 1 : 0;

            return isInAMessage ? 0 : replies.poll(handler, countLimit);
        }

        @Override
        public long fragmentCount(final int sourceId)
        {
            return sourceId == toReader.sourceId() ? fragmentCount : 0;
        }

        @Override
        public int sourceCount()
        {
            return replies.sourceCount();
        }

        @Override
        public void close()
        {
            replies.close();
        }
    }

    @Test
    void shouldNotBeCaughtUpAfterTheLastFrameWasLost()
    {
        run(5, 100);
        append(1);
        server.doWork();
        network.cut(replies, toReader.sourceId(), 0);
        network.heal(replies);
        run(12, 100);
        for (int i = 0; i < 50; i++)
        {
            run(1, 1);
            assertTrue(1 == deliveredCount || !reader.isAtHead());
        }

        assertTrue(reader.isAtHead());
    }

    @Test
    void shouldNotBeCaughtUpWhileAReceivedFrameIsUndelivered()
    {
        run(5, 100);
        append(2);
        run(1, 1);
        assertEquals(1, reader.lagFrames());
        assertThrows(IllegalStateException.class, () -> reader.poll((frame) ->
        {
            throw new IllegalStateException("planted");
        }, 1));
        assertFalse(reader.isAtHead());

        run(1, 1);
        assertEquals(2, deliveredCount);
        assertTrue(reader.isAtHead());
    }

    @Test
    void shouldNeverReportASlowReaderAsCaughtUp()
    {
        run(5, 100);
        for (int i = 0; i < 1_000; i++)
        {
            append(3);
            run(1, 2);
            assertFalse(reader.isAtHead());
            assertTrue(reader.lagFrames() <= appendedCount - deliveredCount);
        }
    }

    @Test
    void shouldCountDownABacklog()
    {
        append(5_000);
        run(100, 20);
        while (deliveredCount < appendedCount)
        {
            assertEquals(appendedCount - deliveredCount, reader.lagFrames());
            run(1, 20);
        }

        run(20, 20);
        assertTrue(reader.isAtHead());
    }

    @Test
    void shouldStayCaughtUpUnderSteadyLoadWithoutAllocating()
    {
        run(5, 100);
        for (int i = 0; i < 500; i++)
        {
            append(20);
            run(1, 100);
            assertTrue(reader.isAtHead());
        }

        final com.sun.management.ThreadMXBean threads = (com.sun.management.ThreadMXBean)ManagementFactory.getThreadMXBean();
        long leastBytes = Long.MAX_VALUE;
        for (int i = 0; i < 100; i++)
        {
            final long before = threads.getCurrentThreadAllocatedBytes();
            assertTrue(reader.isAtHead() && 0 == reader.lagFrames());
            leastBytes = Math.min(leastBytes, threads.getCurrentThreadAllocatedBytes() - before);
        }

        assertEquals(0, leastBytes);
    }

    @Test
    void shouldNotKnowTheLocalLagUntilTheNodeHasConfirmedTheStartPosition()
    {
        final ReadPosition ahead = new ReadPosition(btc.epoch(), btc.position() + 2, 2);
        final FrameSource local = new FakeFrames(log, BTC, new BelayReader.Context().positions(Map.of(BTC, ahead)));
        local.poll((frame) -> { }, 100);
        assertEquals(BelayReader.UNKNOWN_LAG, local.lagFrames());

        append(5);
        log.add(btc.frame("not committed"));
        assertEquals(3, local.lagFrames());
        local.poll((frame) -> { }, 1);
        assertEquals(2, local.lagFrames());
        local.poll((frame) -> { }, 100);
        assertEquals(0, local.lagFrames());
    }

    @Test
    void shouldNotKnowTheLocalLagAtANodeThatHasJustStarted()
    {
        append(5);
        log.committedTxids.clear();

        assertEquals(BelayReader.UNKNOWN_LAG, new FakeFrames(log, BTC, new BelayReader.Context()).lagFrames());
    }
}
