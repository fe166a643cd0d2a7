package io.belay.fanout;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.JournalConfig;
import io.belay.journal.Watermarks;
import io.belay.journal.internal.markets.MarketListFile;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.journal.tools.WalEntries;
import io.belay.transport.Await;
import io.belay.transport.MemoryStreams;
import io.belay.transport.ServerConnection;
import io.belay.transport.SourceListener;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The test acts as nodes that create and delete markets. Their servers use streams in memory. */
class ChangingMarketsTest
{
    private static final int MARKETS_MAX = 3;

    @TempDir
    private Path directory;
    private final MemoryStreams network = new MemoryStreams();
    private final List<AutoCloseable> resources = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private final List<String> read = new ArrayList<>();
    private final FrameHandler handler = (frame) -> read.add(frame.market() + frame.txid());
    private Node alpha;
    private long nowNs = 1;
    private long nextId;

    private final class Node
    {
        private final Path path = Files.createDirectory(directory.resolve("node" + nodes.size()));
        private final ChronicleJournal journal = closeLater(
            ChronicleJournal.open(JournalConfig.of(path.resolve("journal")).withCycleBytes(8 << 20), SystemEpochClock.INSTANCE));
        private final MarketListFile list = new MarketListFile(path);
        private final Map<String, Integer> rows = new HashMap<>();
        private final Map<String, WalEntries> entries = new HashMap<>();
        private final ReadServer server;
        private LiveLogWriter writer;

        Node() throws IOException
        {
            server = new ReadServer(network.inbound("server" + nodes.size(), 1, SourceListener.NONE),
                (endpoint, length) -> network.outbound(endpoint, 1),
                (wanted) -> new LocalFrames(wanted.aeronDirectoryName(path.toString()), null), () -> nowNs, Assertions::fail);
            resources.add(0, server::onClose);
            nodes.add(this);
            restart();
        }

        void restart() throws IOException
        {
            writer = LiveLogWriter.create(LiveLogWriter.file(path, 1), 1, "node", ++nextId, path.resolve("journal"), MARKETS_MAX);
            rows.replaceAll((market, row) -> writer.addMarket(market));
            writer.open(journal.appendedSequence());
        }

        Node create(final String market) throws IOException
        {
            list.append(List.of(MarketRecord.created(market, 1, 2)));
            rows.put(market, writer.addMarket(market));
            writer.stalenessPublisher(rows.get(market), () -> true, () -> false).run();

            return this;
        }

        Node append(final String market)
        {
            final WalEntries own = entries.computeIfAbsent(market, (name) -> store(new WalEntries(name).epochStart(1)));
            store(own.frame("order"));
            writer.stalenessPublisher(rows.get(market), () -> false, () -> false).run();
            final Watermarks.Mirror mirror = writer.mirror(rows.get(market), () -> { }, () -> { }, () -> { });
            mirror.onCommitted(own.position());
            mirror.onFrameCommitted(own.position() - 1);

            return this;
        }

        private WalEntries store(final WalEntries entry)
        {
            writer.onEntry(journal.append(entry.buffer(), 0, entry.length()), entry.buffer(), 0, entry.length());
            journal.sync();

            return entry;
        }

        Node delete(final String market) throws IOException
        {
            list.append(List.of(MarketRecord.advanced(MarketId.of(market), market, MarketRecord.State.DELETED, 0)));
            writer.removeMarket(rows.remove(market));

            return this;
        }
    }

    @BeforeEach
    void open() throws IOException
    {
        alpha = new Node();
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(resources);
    }

    private <T extends AutoCloseable> T closeLater(final T resource)
    {
        resources.add(0, resource);

        return resource;
    }

    private BelayReader.Context context()
    {
        return new BelayReader.Context().aeronDirectoryName(alpha.path.toString()).liveOnly(true);
    }

    private LiveLog map()
    {
        return new LocalNodes(alpha.path, null, List.of(), null).choose();
    }

    private ServerConnection connect(final int server)
    {
        final String endpoint = "10.0.0.1:" + ++nextId;

        return new ServerConnection(
            network.outbound("server" + server, 1), network.inbound(endpoint, 1, SourceListener.NONE), endpoint);
    }

    private RoutedFrames remote(final BelayReader.Context context)
    {
        final RoutedFrames reader = new RoutedFrames(context, IntStream.range(0, nodes.size()).mapToObj(this::connect).toList(),
            this::connect, () -> nowNs, () -> ++nextId);
        run(() -> poll(reader), reader::isStarted);

        return reader;
    }

    private void poll(final RoutedFrames reader)
    {
        nowNs += 20_000_000;
        nodes.forEach((node) -> node.server.doWork());
        reader.poll(handler, 10);
    }

    private static void run(final Runnable poll, final BooleanSupplier isDone)
    {
        Await.until("the reader has got there", () ->
        {
            poll.run();

            return isDone.getAsBoolean();
        });
    }

    private void expect(final Runnable poll, final String... frames)
    {
        run(poll, () -> read.size() >= frames.length);
        IntStream.range(0, 3).forEach((i) -> poll.run());
        assertEquals(List.of(frames), read.stream().sorted().toList());
        read.clear();
    }

    private void expect(final BelayReader reader, final String... frames)
    {
        expect(() -> reader.poll(handler, 10), frames);
    }

    private void expect(final RoutedFrames reader, final String... frames)
    {
        expect(() -> poll(reader), frames);
    }

    @Test
    void shouldRefuseMarketBeyondLimitAndRemovalOfFreeRow() throws IOException
    {
        assertThrows(IllegalArgumentException.class, () -> alpha.writer.addMarket("no name"));
        alpha.create("A").create("B").create("C");
        assertThrows(IllegalStateException.class, () -> alpha.writer.addMarket("D"));
        alpha.delete("A");
        assertThrows(IllegalArgumentException.class, () -> alpha.writer.removeMarket(0));
        assertEquals(1, alpha.writer.freeRows());
    }

    @Test
    void shouldFailOnlyWhenAllSelectedMarketsAreDeleted() throws IOException
    {
        alpha.create("A").create("B").create("C");
        final BelayReader local = closeLater(BelayReader.connect(context().markets("A", "B")));
        alpha.delete("A");
        final RoutedFrames remote = remote(context().markets("A", "B"));
        alpha.append("B").append("C");
        expect(local, "B1");
        expect(remote, "B1");

        alpha.delete("B");
        for (final Runnable call : List.<Runnable>of(
            () -> expect(local), () -> expect(remote), () -> BelayReader.connect(context().markets("A", "B")).close()))
        {
            final ReaderException error = assertThrows(ReaderException.class, call::run);
            assertEquals(ReaderException.Code.UNKNOWN_MARKET, error.code());
            assertTrue(error.getMessage().contains("deleted: A, B"), error.getMessage());
        }
    }

    /** apache/pulsar#7157 and confluentinc/librdkafka#1852: a reader at the end misses the start of a new topic. */
    @Test
    void shouldReadEachNewMarketFromItsStartWhileRowsAreReused() throws IOException
    {
        final BelayReader local = closeLater(BelayReader.connect(context().name("risk").whenGone(WhenGone.OLDEST)));
        final RoutedFrames remote = remote(context());
        for (final String market : List.of("A", "B", "C", "D", "E", "F", "G", "H"))
        {
            alpha.create(market).append(market).append(market);
            expect(local, market + 1, market + 2);
            expect(remote, market + 1, market + 2);
            assertEquals(Set.of(market), local.positions().keySet());
            assertEquals(Set.of(market), remote.positions().keySet());
            alpha.delete(market);
        }

        alpha.create("I").create("J").append("J");
        expect(local, "J1");
        local.close();
        assertEquals(Map.of(MarketId.of("I"), 0L, MarketId.of("J"), 1L), LiveLogWriter.namedReaders(alpha.path).get(0).txids());
        assertEquals(0, remote.reconnectCount());
    }

    @Test
    void shouldNotUseWatermarksOfReusedRow() throws IOException
    {
        alpha.create("A").create("B").create("C").delete("A").create("D");
        final LiveMarkets view = new LiveMarkets(map());
        view.poll((added) -> { }, (removed) -> { });
        alpha.delete("D").create("E").append("E");

        assertEquals(0, alpha.rows.get("E"));
        assertEquals(0, view.committedPosition(MarketId.of("D")));
    }

    @Test
    void shouldNeverChangeTheRowsThatReleasedReadersSee() throws IOException
    {
        final LiveLog live = map();
        alpha.create("A").writer.open(0);
        alpha.create("B").delete("A").delete("B").create("C").create("D").create("E").writer.heartbeat();

        assertEquals(1, live.releasedRowCount());
        assertEquals("A", live.marketName(live.row(0)));
    }

    @Test
    void shouldMissAMarketAtAnotherServerUnlessMarketsComeAndGo()
    {
        final RemoteMarkets markets = new RemoteMarkets(context());
        markets.onStart(Map.of("A", ReadPosition.BEGINNING, "B", ReadPosition.BEGINNING));
        markets.onStart(Map.of("A", ReadPosition.BEGINNING));
        assertEquals(Set.of("B"), markets.unknown());

        markets.onAdded("C");
        assertEquals(Set.of(), markets.unknown());
    }

    @Test
    void shouldFindMarketThatIsCreatedDuringPoll() throws IOException
    {
        alpha.create("A").append("A").append("A");
        final BelayReader reader = closeLater(BelayReader.connect(context().liveOnly(false)));
        assertEquals(1, reader.poll(handler, 1));
        reader.poll((frame) ->
        {
            handler.onFrame(frame);
            if (!alpha.rows.containsKey("B"))
            {
                alpha.rows.put("B", alpha.writer.addMarket("B"));
                alpha.append("B");
            }
        }, 10);

        expect(reader, "A1", "A2", "B1");
    }

    /** confluentinc/librdkafka#1582: a deleted topic blocks its consumer. */
    @Test
    void shouldFollowChangesMadeWhileDisconnected() throws IOException
    {
        alpha.create("A").append("A");
        final BelayReader local = closeLater(BelayReader.connect(context()));
        final RoutedFrames remote = remote(context());
        nowNs += TimeUnit.MINUTES.toNanos(1);
        alpha.restart();
        alpha.delete("A").create("B").append("B");

        expect(local, "B1");
        expect(remote, "B1");
        assertEquals(Set.of("B"), local.positions().keySet());
        assertEquals(Set.of("B"), remote.positions().keySet());
    }

    private Set<String> resume(final String... frames)
    {
        try (ResumeFile file = ResumeFile.open(directory.resolve("positions"));
            BelayReader reader = BelayReader.connect(file.resume(context())))
        {
            expect(reader, frames);
            file.storePositionsOf(reader);

            return file.load().keySet();
        }
    }

    @Test
    void shouldResumeAfterChangesMadeWhileStopped() throws IOException
    {
        assertEquals(Set.of(), resume());
        alpha.create("A").append("A");
        assertEquals(Set.of("A"), resume("A1"));
        alpha.append("A").delete("A").create("B").append("B");
        assertEquals(Set.of("B"), resume("B1"));
        expect(remote(context().positions(Map.of("A", ReadPosition.before(2)))), "B1");
    }

    @Test
    void shouldRouteNewMarketToServerThatReceivesIt() throws IOException
    {
        final Node beta = new Node().create("A");
        alpha.create("A").append("A");
        final RoutedFrames reader = remote(context());
        alpha.create("B");
        beta.create("B").append("B");
        expect(reader, "B1");

        alpha.append("B").create("C").append("C");
        beta.create("C").append("B");
        expect(reader, "B2", "C1");

        beta.delete("B");
        expect(reader);
        nowNs += TimeUnit.MINUTES.toNanos(1); // The first node has not learnt of the deletion.
        alpha.append("A");
        expect(reader, "A2");
        assertEquals(Set.of("A", "C"), reader.positions().keySet());
    }

    @Test
    void shouldWaitForALimitedTimeForANodeThatLacksAMarket() throws IOException
    {
        final Node beta = new Node();
        alpha.create("A");
        final List<RoutedFrames> failing = List.of(remote(context()), remote(context().markets("A")));
        final List<RoutedFrames> waiting = List.of(remote(context()), remote(context().markets("A")));
        nodes.remove(alpha);
        for (final RoutedFrames reader : failing)
        {
            assertEquals(ReaderException.Code.UNKNOWN_MARKET,
                assertThrows(ReaderException.class, () -> IntStream.range(0, 2000).forEach((i) -> poll(reader))).code());
        }

        IntStream.range(0, 150).forEach((i) -> waiting.forEach(this::poll));
        beta.create("A").append("A");
        waiting.forEach((reader) -> expect(reader, "A1"));
    }

    @Test
    void shouldDeliverStoredFramesOfAMarketThatTheNodeGetsLate() throws IOException
    {
        final Path path = directory.resolve("copy");
        try (BelayReader copy = BelayReader.connect(context().journal(path)))
        {
            alpha.create("A").append("A").append("A").create("B").append("B");
            expect(copy, "A1", "A2", "B1"); // It does not save its positions.
        }

        final Node beta = new Node().create("B").append("B");
        final BelayReader restarted =
            closeLater(BelayReader.connect(context().aeronDirectoryName(beta.path.toString()).journal(path)));
        expect(restarted, "B1");
        beta.create("A").append("A").append("A").append("A").append("B");
        expect(restarted, "A1", "A2", "A3", "B2");
    }

    @Test
    void shouldPassChangesThroughDropCopy() throws IOException
    {
        final BelayReader.Context settings = context().name("copy").journal(directory.resolve("copy"));
        final BelayReader copy = closeLater(BelayReader.connect(settings));
        final BelayReader second = closeLater(BelayReader.connect(context().node("copy")));
        alpha.create("A").append("A").create("B").append("B");
        expect(copy, "A1", "B1");
        expect(second, "A1", "B1");

        copy.close(); // It has not saved its positions.
        alpha.delete("A").append("B").create("C").append("C");
        final BelayReader restarted = closeLater(BelayReader.connect(settings));
        expect(restarted, "A1", "B1", "B2", "C1");
        expect(second, "B2", "C1");
        assertEquals(Set.of("B", "C"), restarted.positions().keySet());
        assertEquals(Set.of("B", "C"), second.positions().keySet());
    }
}
