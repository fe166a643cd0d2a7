package io.belay.fanout;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.belay.journal.MarketHistory;
import io.belay.journal.MemoryJournal;
import io.belay.journal.Sha256;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotHeadCodec;
import io.belay.journal.tools.WalEntries;
import io.belay.transport.InboundStream;
import io.belay.transport.MemoryStreams;
import io.belay.transport.OutboundStream;
import io.belay.transport.ServerConnection;
import io.belay.transport.SourceListener;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loads snapshots from files and from servers, with streams in memory and a clock that the test advances. */
class ReaderSnapshotTest
{
    private static final String BTC = "BTC-USD";
    private static final long EPOCH = 1L << 16 | 1;
    private static final int LENGTH = 300_000;
    /** The number of steps after which a transfer of {@link #LENGTH} bytes has begun, but is not complete. */
    private static final int MID_TRANSFER = 15;

    @TempDir
    private Path directory;
    private final MemoryStreams network = new MemoryStreams();
    private final WalEntries btc = new WalEntries(BTC);
    private final FakeLog log = new FakeLog();
    private final Map<String, ReadServer> servers = new HashMap<>();
    private final List<OpenSnapshot> opened = new ArrayList<>();
    private final List<Throwable> errors = new ArrayList<>();
    private Path temporary;
    private InboundStream replies;
    private OutboundStream toReader;
    private Runnable onStep = () -> { };
    private int stepCount;
    private long nowNs = 1;
    private long nextId = 1;

    @BeforeEach
    void start() throws IOException
    {
        temporary = Files.createDirectory(directory.resolve("temporary"));
        log.add(btc.epochStart(1));
    }

    @AfterEach
    void checkThatNothingIsLeft() throws IOException
    {
        servers.values().forEach(ReadServer::onClose);
        assertEquals(List.of(), errors);
        assertFalse(opened.stream().anyMatch((snapshot) -> null != snapshot && snapshot.channel().isOpen()));
        try (Stream<Path> files = Files.list(directory.resolve("temporary")))
        {
            assertEquals(List.of(), files.toList());
        }
    }

    private static byte[] content(final long txid, final int length)
    {
        final byte[] bytes = new byte[length];
        new SplittableRandom(txid).nextBytes(bytes);

        return bytes;
    }

    private Path fileOf(final String node, final long txid)
    {
        return directory.resolve(node).resolve(MarketId.toHex(MarketId.of(BTC)))
            .resolve(String.format(Locale.ROOT, "%019d-000001.snapshot", txid));
    }

    private Path store(final String node, final long txid, final int length)
    {
        final byte[] bytes = content(txid, length);
        final MarketHistory history = new MemoryJournal(7).markets().getOrCreate(MarketId.of(BTC));
        history.chain().add(EPOCH, 1, 1, 71, 72);
        final SnapshotHead head =
            SnapshotHead.ofEntries(history, txid + 1, txid, 71).with(length, Sha256.digest(ByteBuffer.wrap(bytes)));
        final Path file = fileOf(node, txid);
        try
        {
            Files.createDirectories(file.getParent());
            final ByteBuffer header = SnapshotHeadCodec.encode(head);
            final byte[] whole = new byte[header.remaining() + length];
            ByteBuffer.wrap(whole).put(header).put(bytes);

            return Files.write(file, whole);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private static void corrupt(final Path file) throws IOException
    {
        final byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 1] ^= 1;
        Files.write(file, bytes);
    }

    private OpenSnapshot open(final String node)
    {
        final OpenSnapshot snapshot = OpenSnapshot.newest(new SnapshotFiles(directory.resolve(node)), BTC, (listed) -> { });
        opened.add(snapshot);

        return snapshot;
    }

    private void serve(final String node, final UnaryOperator<InboundStream> input)
    {
        final ReadServer server = new ReadServer(input.apply(network.inbound(node, 1, SourceListener.NONE)), this::openStream,
            (wanted) -> new FakeFrames(log, BTC, wanted), () -> nowNs, errors::add);
        server.serveSnapshots((market) -> open(node));
        servers.put(node, server);
    }

    private void serve(final String node)
    {
        serve(node, UnaryOperator.identity());
    }

    private OutboundStream openStream(final String endpoint, final int messageLength)
    {
        toReader = network.outbound(endpoint, 1);

        return toReader;
    }

    private ServerConnection connect(final String server)
    {
        final String endpoint = "10.0.0.1:" + nextId++;
        replies = network.inbound(endpoint, 1, SourceListener.NONE);

        return new ServerConnection(network.outbound(server, 1), replies, endpoint);
    }

    private void step()
    {
        nowNs += 10_000_000;
        stepCount++;
        servers.values().forEach(ReadServer::doWork);
        onStep.run();
    }

    private MarketSnapshot download(final String from)
    {
        return new RemoteSnapshots(this::connect, () -> nowNs, () -> nextId++, (work) -> step())
            .newest(new BelayReader.Context().from(from).temporaryDirectory(temporary), BTC);
    }

    private void assertRefused(final String from, final ReaderException.Code code, final String text)
    {
        final ReaderException refusal = assertThrows(ReaderException.class, () -> download(from));
        assertEquals(code, refusal.code(), refusal::getMessage);
        assertTrue(refusal.getMessage().contains(text), refusal::getMessage);
    }

    private static void assertSnapshot(final long txid, final int length, final MarketSnapshot snapshot) throws IOException
    {
        try (snapshot)
        {
            assertEquals(new ReadPosition(EPOCH, txid + 1, txid), snapshot.position());
            assertEquals(length, snapshot.length());
            assertArrayEquals(content(txid, length), snapshot.content().readAllBytes());
        }
    }

    private void loseAMessage()
    {
        network.cut(replies, toReader.sourceId(), 0);
        network.heal(replies);
    }

    @Test
    void shouldRefuseAReleasedServer()
    {
        store("alpha", 5, LENGTH);
        serve("alpha", ReleasedServerInput::of);

        assertRefused("alpha", ReaderException.Code.REFUSED, "Server alpha: it does not offer snapshots. Upgrade");
    }

    @Test
    void shouldNameEachServerThatDoesNotRespond()
    {
        assertRefused("alpha,beta", ReaderException.Code.NO_NODE, "Server beta: it does not respond");
    }

    @Test
    void shouldRefuseCorruptContent() throws IOException
    {
        corrupt(store("alpha", 5, LENGTH));
        serve("alpha");

        assertRefused("alpha", ReaderException.Code.DAMAGED, "txid 5 is corrupt");
        assertEquals(ReaderException.Code.DAMAGED, assertThrows(ReaderException.class, open("alpha")::verify).code());
    }

    @Test
    void shouldNotReportACorruptSnapshotAsAbsentBecauseTheNextNodeHasNone() throws IOException
    {
        Files.writeString(store("alpha", 5, LENGTH), "not a snapshot");
        serve("alpha");
        serve("beta");

        assertRefused("alpha,beta", ReaderException.Code.DAMAGED, "Server beta: its node has no snapshot");
    }

    @Test
    void shouldRefuseAMissingTemporaryDirectory()
    {
        store("alpha", 5, LENGTH);
        serve("alpha");
        temporary = directory.resolve("missing");

        assertRefused("alpha", ReaderException.Code.DAMAGED, "cannot be stored in the temporary directory " + temporary);
    }

    @Test
    void shouldGiveUpIfEveryTransferBreaks()
    {
        store("alpha", 5, LENGTH);
        serve("alpha");
        onStep = () ->
        {
            if (0 == stepCount % MID_TRANSFER)
            {
                loseAMessage();
            }
        };

        assertRefused("alpha", ReaderException.Code.NO_NODE, "a part of the snapshot was lost");
    }

    @Test
    void shouldStartAgainAfterAChunkWasLost() throws IOException
    {
        store("alpha", 5, LENGTH);
        serve("alpha");
        onStep = () ->
        {
            if (MID_TRANSFER == stepCount)
            {
                loseAMessage();
            }
        };

        assertSnapshot(5, LENGTH, download("alpha"));
        assertEquals(2, opened.size());
    }

    @Test
    void shouldSkipServersThatAreAbsentOldOrCorrupt() throws IOException
    {
        serve("old", ReleasedServerInput::of);
        corrupt(store("alpha", 5, LENGTH));
        serve("alpha");
        store("beta", 4, 100);
        serve("beta");

        assertSnapshot(4, 100, download("absent,old,alpha,beta"));
    }

    @Test
    void shouldContinueAtTheNextServerIfOneDiesDuringTheTransfer() throws IOException
    {
        store("alpha", 5, LENGTH);
        serve("alpha");
        store("beta", 6, LENGTH);
        serve("beta");
        final ReadServer alpha = servers.get("alpha");
        onStep = () -> servers.keySet().removeIf((node) -> MID_TRANSFER == stepCount && "alpha".equals(node));

        assertSnapshot(6, LENGTH, download("alpha,beta"));
        assertEquals(2, opened.size());
        alpha.onClose();
    }

    @Test
    void shouldReturnNullIfTheMarketHasNoSnapshot()
    {
        serve("alpha");

        assertNull(download("alpha"));
        assertNull(open("alpha"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, (1 << 20) + 1})
    void shouldLoadSnapshotsOfAnyLength(final int length) throws IOException
    {
        store("alpha", 4, 10);
        store("alpha", 5, length);
        serve("alpha");

        assertSnapshot(5, length, download("alpha"));
        assertSnapshot(5, length, open("alpha").verify());
    }

    @Test
    void shouldDeliverFramesToAnotherReaderInEveryStepOfATransfer() throws IOException
    {
        store("alpha", 5, LENGTH);
        serve("alpha");
        final RemoteFrames other =
            new RemoteFrames(new BelayReader.Context(), List.of(connect("alpha")), () -> nowNs, () -> nextId++);
        other.poll((frame) -> { }, 1);
        onStep = () ->
        {
            assertEquals(1 == stepCount ? 0 : 1, other.poll((frame) -> { }, 100));
            log.add(btc.frame("order"));
            log.committed.put(btc.marketId(), btc.position());
        };

        assertSnapshot(5, LENGTH, download("alpha"));
        assertTrue(stepCount > MID_TRANSFER);
    }

    @Test
    void shouldOpenTheSuccessorOfASnapshotThatIsReplacedAfterItWasListed() throws IOException
    {
        final Path first = store("alpha", 5, 100);
        final OpenSnapshot snapshot = OpenSnapshot.newest(new SnapshotFiles(directory.resolve("alpha")), BTC, (listed) ->
        {
            if (5 == listed.txid())
            {
                store("alpha", 6, 200);
                assertTrue(first.toFile().delete());
            }
        });

        Files.delete(fileOf("alpha", 6));
        assertSnapshot(6, 200, snapshot.verify());
    }
}
