package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BTC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.fanout.BelayReader;
import io.belay.fanout.FrameServer;
import io.belay.fanout.ReaderException;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.SharedCluster;
import io.belay.node.NodeStatus;
import io.belay.node.config.ClusterConfig;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Readers on another machine, which is simulated by a separate media driver. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class RemoteReaderTest
{
    private static final int LONG_FRAME = 900_000;

    @RegisterExtension
    final SharedCluster shared = new SharedCluster();

    @TempDir
    private Path directory;
    private Cluster cluster;
    private String marketName;
    private BelayDriver readersDriver;
    private Serving serving;
    private final List<Long> txids = new ArrayList<>();

    /** The server, on a thread of its own. */
    private final class Serving implements AutoCloseable
    {
        private final ConcurrentLinkedQueue<String> errors = new ConcurrentLinkedQueue<>();
        private final FrameServer server;
        private final Thread thread;
        private volatile boolean isToEnd;

        Serving(final String endpoint)
        {
            server = FrameServer.launch(
                new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()), endpoint,
                (error) -> errors.add(error.toString()));
            thread = new Thread(this::run, "serve");
            thread.start();
        }

        private void run()
        {
            try (server)
            {
                server.run(() -> isToEnd);
            }
        }

        @Override
        public void close()
        {
            isToEnd = true;
            try
            {
                thread.join();
            }
            catch (final InterruptedException ex)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    @BeforeEach
    void start()
    {
        cluster = shared.cluster();
        marketName = shared.newMarket();
        readersDriver = BelayDriver.launch(DriverConfig.embedded());
        serving = new Serving("127.0.0.1:" + UdpPorts.free());
    }

    @AfterEach
    void close()
    {
        serving.close();
        readersDriver.close();
    }

    private BelayReader.Context context()
    {
        return new BelayReader.Context()
            .aeronDirectoryName(readersDriver.aeronDirectoryName()).from(serving.server.endpoint()).markets(marketName);
    }

    private void append(final int count, final int length)
    {
        final Market market = cluster.connect(ALPHA).market(marketName);
        for (int i = 0; i < count; i++)
        {
            final Outcome outcome = market.appendAndAwait(new UnsafeBuffer(new byte[length]), 0, length);
            assertTrue(outcome.isDurable(), outcome::toString);
        }
    }

    private void readTo(final BelayReader reader, final long txid)
    {
        Await.until("txid " + txid, () ->
        {
            reader.await((frame) -> txids.add(frame.txid()), 10, 1_000_000);

            return !txids.isEmpty() && txids.get(txids.size() - 1) >= txid;
        }, () -> txids + " at " + reader.nodeName() + " " + serving.errors);
    }

    private static List<Long> upTo(final long txid)
    {
        return LongStream.rangeClosed(1, txid).boxed().toList();
    }

    /** The driver would let both listen. */
    @Test
    void shouldRefuseASecondServerAtTheSamePort()
    {
        final ReaderException refused =
            assertThrows(ReaderException.class, () -> new Serving(serving.server.endpoint()));
        assertTrue(refused.getMessage().contains("another 'belay serve'"), refused::getMessage);
    }

    @Test
    void shouldReportMissingNodeImmediately()
    {
        final List<String> told = new ArrayList<>();
        FrameServer.launch(new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()).node("alhpa"),
            "127.0.0.1:0", (error) -> told.add(error.getMessage())).close();
        assertEquals(1, told.size(), told::toString);
        assertTrue(told.get(0).startsWith("node 'alhpa' does not use the media driver in "), told::toString);
        assertTrue(told.get(0).contains("may still be starting") && !told.get(0).contains("'belay node"), told::toString);
        assertTrue(told.get(0).contains("; alpha, beta can be read there"), told::toString);
    }

    @Test
    void shouldReportServerError()
    {
        final ReaderException unknown =
            assertThrows(ReaderException.class, () -> BelayReader.connect(context().markets("ETH-USD")));
        assertEquals(ReaderException.Code.UNKNOWN_MARKET, unknown.code(), unknown::getMessage);
        assertTrue(unknown.getMessage().contains("its markets are " + cluster.markets().get(0)), unknown::getMessage);

        final ReaderException nonsense = assertThrows(ReaderException.class, () -> BelayReader.connect(context().from("here")));
        assertTrue(nonsense.getMessage().contains("'here'"), nonsense::getMessage);
    }

    /** Long frames need a stream with larger buffers, which is opened when the first one comes. */
    @Test
    void shouldReadEachFrameOnceIncludingLongFrames()
    {
        append(5, 100);
        try (BelayReader reader = BelayReader.connect(context()))
        {
            readTo(reader, 5);
            append(2, LONG_FRAME);
            append(3, 100);
            readTo(reader, 10);
            assertEquals(ALPHA, reader.nodeName());
        }

        assertEquals(upTo(10), txids);
    }

    /** The reader launches its own driver, even if it keeps a journal. */
    @Test
    void shouldReadOnAMachineWithoutADriver()
    {
        append(5, 100);
        try (Child read = Child.belayWithoutDriver(directory.resolve("nowhere"), "read", "--from", serving.server.endpoint(),
            "--market", marketName, "--all", "--limit", "5", "--journal", directory.resolve("copy").toString(), "--name", "copy"))
        {
            assertEquals(0, read.awaitExit(), read::output);
            assertTrue(read.output().contains(" txid=5 "), read::output);
        }
    }

    @Test
    void shouldResumeAfterNodeRestartAndServerRestart()
    {
        serving.close();
        cluster = shared.cluster().closeLater(Cluster.withDriver(directory)).startNodes();
        marketName = BTC;
        serving = new Serving(ClusterConfig.freeEndpoint());
        append(5, 100);
        try (BelayReader reader = BelayReader.connect(context()))
        {
            readTo(reader, 5);
            cluster.alpha().close();
            cluster.start(ALPHA);
            append(5, 100);
            readTo(reader, 10);

            final String endpoint = serving.server.endpoint();
            serving.close();
            append(5, 100);
            serving = new Serving(endpoint);
            readTo(reader, 15);
        }

        assertEquals(upTo(15), txids);
    }

    /** The server reads from the node under the remote reader's name. */
    @Test
    void shouldAppearByNameInNodeStatus()
    {
        append(5, 100);
        try (BelayReader reader = BelayReader.connect(context().name("risk")))
        {
            readTo(reader, 5);
            awaitState(NodeStatus.ReaderState.LIVE);
        }

        serving.close(); // Otherwise the session would take seconds to expire.
        awaitState(NodeStatus.ReaderState.GONE);
    }

    private void awaitState(final NodeStatus.ReaderState state)
    {
        Await.until("risk is " + state, () -> cluster.alpha().status().readers().stream().anyMatch((reader) ->
            "risk".equals(reader.name()) && state == reader.state() && 0 == reader.lagFrames()),
                () -> cluster.alpha().status().readers());
    }
}
