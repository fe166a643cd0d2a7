package io.belay.fanout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

import io.belay.journal.tools.WalEntries;
import io.belay.transport.InboundStream;
import io.belay.transport.MemoryStreams;
import io.belay.transport.ServerConnection;
import io.belay.transport.SourceListener;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

/** A reader of three servers whose nodes receive different markets, with streams in memory and a clock that the test advances. */
class RoutedFramesTest
{
    private static final long STEP_MS = 20;

    private final MemoryStreams network = new MemoryStreams();
    private final List<Node> nodes = List.of(new Node(0), new Node(1), new Node(2));
    private final Market btc = new Market("BTC-USD");
    private final Market eth = new Market("ETH-USD");
    private final Market sol = new Market("SOL-USD");
    private final List<Market> markets = List.of(btc, eth, sol);
    private final Map<String, Long> readTxids = new HashMap<>();
    private long nowNs = 1;
    private long sessionCount;
    private int connectionCount;
    private long pollIntervalMs = STEP_MS;
    private boolean isDriverFull;
    private RoutedFrames reader;

    private final class Node
    {
        private final FakeLog log = new FakeLog();
        private final Set<String> received = new HashSet<>();
        private final Map<String, WalEntries> entries = new HashMap<>();
        private final InboundStream requests;
        private final ReadServer server;
        private boolean isDown;
        private boolean isNameInUse;
        private boolean isDamaged;

        Node(final int index)
        {
            requests = network.inbound("server" + index, 1, SourceListener.NONE);
            server = new ReadServer(
                requests, (endpoint, length) -> network.outbound(endpoint, 1), this::open, () -> nowNs, Assertions::fail);
        }

        private FrameSource open(final BelayReader.Context wanted)
        {
            if (isNameInUse && !wanted.name.isEmpty())
            {
                throw new ReaderException(ReaderException.Code.REFUSED, "the name is in use");
            }

            if (isDamaged)
            {
                throw new ReaderException(ReaderException.Code.DAMAGED, "the journal cannot be read");
            }

            final Map<String, ReadPosition> starts = new HashMap<>(wanted.positions);
            if (wanted.isLiveOnly)
            {
                wanted.markets.forEach((market) -> starts.putIfAbsent(market,
                    new ReadPosition(0, log.committedPosition(MarketId.of(market)), log.committedTxid(MarketId.of(market)))));
            }

            final FakeFrames frames = new FakeFrames(log, wanted.markets, wanted.positions(starts));
            frames.staleness = () -> !received.containsAll(wanted.markets);

            return frames;
        }

        void replicate(final Market market, final boolean isOwner)
        {
            final WalEntries own = entries.computeIfAbsent(market.name, WalEntries::new);
            while (own.position() <= market.txid)
            {
                log.add(0 == own.position() ? own.epochStart(1) : own.frame("order"));
            }

            received.add(market.name);
            log.committedTxids.put(own.marketId(), market.txid);
            log.committed.put(own.marketId(), isOwner ? own.position() : 0L);
        }
    }

    private final class Market
    {
        private final String name;
        private int[] replicas = {};
        private long txid;

        Market(final String name)
        {
            this.name = name;
        }

        /** The first node is the owner. A previous owner that is left out does not notice. */
        Market assign(final int... indexes)
        {
            replicas = indexes;
            nodes.forEach((node) -> node.received.remove(name));

            return append(0);
        }

        Market append(final int count)
        {
            txid += count;
            for (final int index : replicas)
            {
                nodes.get(index).replicate(this, index == replicas[0]);
            }

            return this;
        }
    }

    private ServerConnection connect(final int server)
    {
        if (isDriverFull)
        {
            throw new IllegalStateException("insufficient usable storage");
        }

        final String endpoint = "10.0.0.1:" + ++connectionCount;

        return new ServerConnection(
            network.outbound("server" + server, 1), network.inbound(endpoint, 1, SourceListener.NONE), endpoint);
    }

    private void open(final boolean isLiveOnly, final String... names)
    {
        reader = new RoutedFrames(new BelayReader.Context().name("risk").liveOnly(isLiveOnly).markets(names),
            List.of(connect(0), connect(1), connect(2)), this::connect, () -> nowNs, () -> ++sessionCount);
    }

    private void run(final long ms)
    {
        for (long i = 0; i < ms; i += STEP_MS)
        {
            nowNs += STEP_MS * 1_000_000;
            nodes.stream().filter((node) -> !node.isDown).forEach((node) -> node.server.doWork());
            if (0 == i % pollIntervalMs)
            {
                reader.poll((frame) -> assertEquals(readTxids.merge(frame.market(), 1L, Long::sum), frame.txid()), 100);
            }
        }
    }

    private void assertAllRead()
    {
        markets.forEach((market) -> assertEquals(market.txid, readTxids.getOrDefault(market.name, 0L), market.name));
        assertTrue(reader.isAtHead());
    }

    @Test
    void shouldLeaveANodeThatNoLongerReceivesTheMarket()
    {
        btc.assign(1, 0).append(3);
        open(false, btc.name);
        run(500);
        assertAllRead();

        btc.assign(1, 2).append(3);
        run(200);
        assertFalse(reader.isAtHead());
        run(1_500);
        assertAllRead();
        assertEquals(1, reader.reconnectCount());
    }

    @Test
    void shouldSkipAServerThatIsNotListeningAfterASecond()
    {
        btc.assign(0, 1).append(3);
        nodes.get(0).isDown = true;
        nodes.get(0).requests.close();
        open(false, btc.name);
        run(1_500);

        assertAllRead();
    }

    @Test
    void shouldWaitLongerForAServerThatIsListening()
    {
        btc.assign(0, 1).append(3);
        nodes.get(0).isDown = true;
        open(false, btc.name);
        run(2_500);

        assertEquals(Map.of(), readTxids);
        run(1_000);
        assertAllRead();
    }

    @Test
    void shouldLeaveAStaleNodeIfPolledRarely()
    {
        btc.assign(1, 0).append(3);
        open(false, btc.name);
        run(500);

        btc.assign(1, 2).append(3);
        pollIntervalMs = 2_500;
        run(30_000);
        assertEquals(Map.of(btc.name, btc.txid), readTxids);
    }

    @Test
    void shouldKeepReadingIfASurveyCannotConnect()
    {
        btc.assign(1, 0).append(3).assign(1, 2).append(3);
        open(false, btc.name);
        isDriverFull = true;
        run(5_000);
        assertEquals(Map.of(btc.name, 3L), readTxids);
        assertEquals(BelayReader.UNKNOWN_LAG, reader.lagFrames());

        isDriverFull = false;
        run(5_000);
        assertAllRead();
    }

    @Test
    void shouldNotBeCaughtUpWhileAServerWithNewerFramesCannotReadThem()
    {
        btc.assign(1, 0).append(3).assign(1).append(3);
        nodes.get(1).isDamaged = true;
        open(false, btc.name);
        run(10_000);
        assertEquals(Map.of(btc.name, 3L), readTxids);
        assertFalse(reader.isAtHead());

        nodes.get(1).isDamaged = false;
        run(10_000);
        assertAllRead();
    }

    @Test
    void shouldStartALiveReaderAtTheOwnersEndWithoutWaitingForADeadServer()
    {
        btc.assign(1, 2).append(3);
        nodes.get(2).isDown = true;
        open(true, btc.name);
        run(300);
        assertTrue(reader.isStarted());
        assertEquals(3, reader.positions().get(btc.name).txid());
        assertEquals(Map.of(), readTxids);
    }

    @Test
    void shouldWaitUntilThePreviousSessionHasReleasedTheName()
    {
        btc.assign(1, 2).append(3);
        nodes.get(1).isNameInUse = true;
        open(false, btc.name);
        run(5_000);
        nodes.get(1).isNameInUse = false;
        run(500);
        assertAllRead();
    }

    @Test
    void shouldWaitAtAServerThatAbandonedSurveysHaveFilled()
    {
        btc.assign(1, 2).append(3);
        for (int i = 1; i < ReadServer.SESSIONS_MAX; i++)
        {
            new RemoteFrames(new BelayReader.Context().liveOnly(true).markets(btc.name), List.of(connect(1)), () -> nowNs,
                () -> ++sessionCount).poll(CommittedFrame::refuse, 1);
            nodes.get(1).server.doWork();
        }

        open(false, btc.name);
        run(3_000);
        assertEquals(Map.of(), readTxids);

        run(5_000);
        assertAllRead();
    }

    @Test
    void shouldStayAndCatchUpIfTheMarketIsDownEverywhere()
    {
        btc.assign(1, 0).append(3).assign();
        nodes.get(1).isDown = true;
        open(false, btc.name);
        run(20_000);
        assertAllRead();
        assertEquals(0, reader.reconnectCount());
    }

    @Test
    void shouldSettleIfNoServerHasAllMarkets()
    {
        btc.assign(0, 1).append(1);
        eth.assign(1, 2);
        sol.assign(2, 0).append(1);
        open(false, btc.name, eth.name, sol.name);
        run(3_000);
        final long settledCount = sessionCount;
        for (int i = 0; i < 3; i++)
        {
            run(5_000);
            markets.forEach((market) -> market.append(2));
            run(200);
            assertAllRead();
        }

        assertEquals(settledCount, sessionCount);
    }

    @Test
    void shouldDeliverEachFrameOnceWhileReplicasMoveAndServersFail()
    {
        final Random random = new Random(1);
        markets.forEach((market) -> market.assign(0, 1));
        open(false, btc.name, eth.name, sol.name);
        for (int round = 0; round < 25; round++)
        {
            final int owner = random.nextInt(3);
            markets.get(random.nextInt(3)).assign(owner, (owner + 1 + random.nextInt(2)) % 3);
            final int down = random.nextInt(6);
            nodes.forEach((node) -> node.isDown = down == nodes.indexOf(node));
            for (int i = 0; i < 10; i++)
            {
                markets.forEach((market) -> market.append(1));
                run(random.nextInt(600));
            }

            run(7_000);
            assertAllRead();
        }
    }
}
