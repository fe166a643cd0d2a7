package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Failures.connectFailure;
import static io.belay.fixture.MarketActions.appendDurably;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import io.aeron.Aeron;
import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Change;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.client.RefusalCode;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.node.cli.ExitCodes;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.agrona.collections.MutableInteger;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a client may do at a node on another machine. The tests share one pair of nodes, each with its own media driver. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class RemoteAccessTest
{
    /** The market of the one test that changes the owner. */
    private static final String HANDED_OVER = "ETH-USD";
    /** Likewise, for a client that knows only the first owner. */
    private static final String MOVED = "SOL-USD";
    private static final long TIMEOUT_NS = 20_000_000_000L;

    @TempDir
    private static Path directory;
    private static Cluster cluster;

    @BeforeAll
    static void start()
    {
        // No node fails, so a busy machine must not look like a failure.
        cluster = Cluster.onMachines(directory).with("belay.markets", BTC + "," + HANDED_OVER + "," + MOVED)
            .with("belay.replica.timeout", "60s").with("belay.disk.timeout", "60s")
            .with("belay.node.alpha.clients", "127.0.0.1:" + UdpPorts.free())
            .with("belay.node.beta.clients", "127.0.0.1:" + UdpPorts.free());
        cluster.startNodes().alpha().awaitOwner(HANDED_OVER, 2);
        cluster.alpha().awaitOwner(MOVED, 2);
    }

    @AfterAll
    static void stop()
    {
        cluster.close();
    }

    private static BelayClient.Context context(final String aeronDirectory)
    {
        return new BelayClient.Context()
            .aeronDirectoryName(aeronDirectory)
            .connectTimeoutNs(TIMEOUT_NS)
            .outcomeTimeoutNs(TIMEOUT_NS)
            .outcomeHandler((outcome) -> {});
    }

    /** That port is for replication, not for clients. */
    @Test
    void shouldReportAddressWithoutListener()
    {
        try (BelayDriver lonely = BelayDriver.launch(DriverConfig.embedded()))
        {
            final BelayException silent = connectFailure(
                context(lonely.aeronDirectoryName()).remoteNode(BETA, cluster.get("belay.node.beta.endpoint"))
                    .connectTimeoutNs(1_500_000_000L));
            assertEquals(BelayException.Code.NO_NODE, silent.code(), silent::getMessage);
            assertTrue(silent.getMessage().contains("belay.node.beta.clients"), silent::getMessage);
        }
    }

    @Test
    void shouldReportWrongNodeAtAddress()
    {
        try (BelayDriver lonely = BelayDriver.launch(DriverConfig.embedded()))
        {
            Await.until("it answers in time", () -> // A busy machine may need more than one try.
            {
                final BelayException other = connectFailure(
                    context(lonely.aeronDirectoryName()).remoteNode("gamma", cluster.get("belay.node.beta.clients"))
                        .connectTimeoutNs(1_500_000_000L));

                return BelayException.Code.REFUSED == other.code() && other.getMessage().contains("belongs to node 'beta'");
            });
        }
    }

    @Test
    void shouldStayLocalUnlessRemoteAccessIsEnabled()
    {
        final String alphasDriver = cluster.machine(ALPHA).aeronDirectory();
        try (BelayClient client = BelayClient.connect(context(alphasDriver)))
        {
            final Market market = client.market(HANDED_OVER);
            appendDurably(market, 10);
            final Change change = client.operator().handOver(HANDED_OVER, BETA, TIMEOUT_NS);
            assertEquals(Change.Ending.DONE, change.ending(), change::toString);

            final Outcome refused = market.appendAndAwait(new UnsafeBuffer(new byte[10]), 0, 10);
            assertEquals(RefusalCode.NOT_OWNER, refused.code(), refused::toString);
            final BelayException elsewhere = assertThrows(BelayException.class, () -> client.market(HANDED_OVER));
            assertEquals(BelayException.Code.NOT_OWNER, elsewhere.code(), elsewhere::getMessage);
            assertTrue(elsewhere.getMessage().contains("enable remote access for this client"), elsewhere::getMessage);
        }

        try (BelayClient client = BelayClient.connect(context(alphasDriver).remote(true)))
        {
            assertEquals(ALPHA, client.nodeName());
            appendDurably(client.market(HANDED_OVER), 10);
        }
    }

    /** A gateway learns of a node that was added to the cluster only from the replicas, after its client has connected. */
    @Test
    void shouldReachOwnerThatIsReportedAfterConnecting()
    {
        final Map<String, String> reported = new HashMap<>(Map.of("gamma", "no address"));
        final List<Throwable> errors = new CopyOnWriteArrayList<>();
        reported.put(ALPHA, cluster.get("belay.node.alpha.clients"));
        try (BelayDriver lonely = BelayDriver.launch(DriverConfig.embedded());
            BelayClient client = BelayClient.connect(context(lonely.aeronDirectoryName())
                .remote(true).reportedNodes(() -> reported).errorHandler(errors::add));
            BelayClient local = BelayClient.connect(context(cluster.machine(ALPHA).aeronDirectory())))
        {
            final Market market = client.market(MOVED);
            appendDurably(market, 10);
            final Change change = local.operator().handOver(MOVED, BETA, TIMEOUT_NS);
            assertEquals(Change.Ending.DONE, change.ending(), change::toString);
            assertEquals(RefusalCode.NOT_OWNER, market.appendAndAwait(new UnsafeBuffer(new byte[10]), 0, 10).code());

            reported.put(BETA, cluster.get("belay.node.beta.clients"));
            appendDurably(client.market(MOVED), 10);
            assertEquals(1, errors.stream().filter((error) -> error.toString().contains("invalid address 'no address'")).count());
        }
    }

    /** One former node's address now belongs to another node, and nothing listens at the other's. */
    @Test
    void shouldStopConnectingToNodesThatAreNoLongerReported()
    {
        final String alpha = cluster.get("belay.node.alpha.clients");
        final Map<String, String> reported =
            new HashMap<>(Map.of(ALPHA, alpha, "replaced", alpha, "removed", "127.0.0.1:" + UdpPorts.free()));
        try (BelayDriver lonely = BelayDriver.launch(DriverConfig.embedded());
            Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(lonely.aeronDirectoryName()));
            BelayClient client = BelayClient.connect(
                context(lonely.aeronDirectoryName()).remote(true).reportedNodes(() -> reported)))
        {
            awaitConnections(3, client, aeron);
            reported.keySet().retainAll(List.of(ALPHA));

            awaitConnections(1, client, aeron);
            appendDurably(client.market(BTC), 10);
        }
    }

    private static void awaitConnections(final int count, final BelayClient client, final Aeron aeron)
    {
        Await.until("the client connects to " + count + " nodes", () -> count == countConnectionsAfterSearch(client, aeron),
            () -> countConnectionsAfterSearch(client, aeron) + " connections");
    }

    private static int countConnectionsAfterSearch(final BelayClient client, final Aeron aeron)
    {
        assertThrows(BelayException.class, () -> client.market("MISSING"));
        final MutableInteger count = new MutableInteger();
        aeron.countersReader().forEach((id, label) -> count.addAndGet(label.matches("pub-lmt.*aeron:udp.*") ? 1 : 0));

        return count.get();
    }

    /** Operator commands are refused from remote clients. */
    @Test
    void shouldAllowRemoteAppendsButNotOperatorCommands()
    {
        try (BelayDriver lonely = BelayDriver.launch(DriverConfig.embedded());
            BelayClient client = BelayClient.connect(context(lonely.aeronDirectoryName())
                .remoteNode(ALPHA, cluster.get("belay.node.alpha.clients"))))
        {
            assertEquals(ALPHA, client.nodeName());
            final Market market = client.market(BTC);
            for (final int length : new int[]{0, 10, market.claimLengthMax(), 100_000, client.frameLengthMax()})
            {
                final Outcome outcome = appendDurably(market, length);
                assertTrue(outcome.appendTimeNs() <= outcome.ownerTimeNs() &&
                    outcome.ownerTimeNs() <= outcome.outcomeTimeNs() && outcome.outcomeTimeNs() <= outcome.receiveTimeNs(),
                    "times in order");
            }

            assertThrows(
                IllegalArgumentException.class, () -> appendDurably(market, client.frameLengthMax() + 1), "longer than allowed");

            final Change change = client.operator().handOver(BTC, BETA, TIMEOUT_NS);
            assertEquals(Change.Ending.REFUSED, change.ending(), change::toString);
        }
    }

    @Test
    void shouldAppendLinesAtAnotherMachineFromTheCommandLine() throws IOException
    {
        final Path lines = Files.writeString(directory.resolve("lines"), "buy\nsell\n");
        try (BelayDriver lonely = BelayDriver.launch(DriverConfig.embedded()))
        {
            final String driver = "--aeron-dir=" + lonely.aeronDirectoryName();
            final CommandRun nonsense = CommandRun.of("append", "--market", BTC, driver, "--to", "alpha=here", lines.toString());
            assertEquals(ExitCodes.USAGE, nonsense.code(), nonsense::err);
            assertTrue(nonsense.err().contains("as in 10.0.0.7:20125"), nonsense::err);

            final CommandRun appended = CommandRun.of("append", "--market", BTC, driver,
                "--to", "alpha=" + cluster.get("belay.node.alpha.clients"), lines.toString());
            assertEquals(ExitCodes.OK, appended.code(), appended::err);
            assertEquals(2, appended.out().lines().filter((line) -> line.contains("DURABLE")).count(), appended::out);
        }
    }

    @Test
    void shouldWaitForANodeUntilTheConnectTimeout() throws IOException
    {
        final Path lines = Files.writeString(directory.resolve("lines"), "buy\n");
        try (BelayDriver driver = BelayDriver.launch(DriverConfig.embedded()))
        {
            final long startNs = System.nanoTime();
            final CommandRun run = CommandRun.of("append", "--market", BTC, "--aeron-dir", driver.aeronDirectoryName(),
                "--remote", "--connect-timeout", "7s", lines.toString());

            assertEquals(ExitCodes.UNREACHABLE, run.code(), run::err);
            assertTrue(System.nanoTime() - startNs >= TimeUnit.SECONDS.toNanos(7), run::err);
        }
    }

    /** The client launches its own driver. */
    @Test
    void shouldAppendFromAMachineWithoutADriver() throws IOException
    {
        final Path lines = Files.writeString(directory.resolve("lines"), "buy\n");
        try (Child append = Child.belayWithoutDriver(directory.resolve("nowhere"), "append", "--market", BTC,
            "--connect-timeout", "60s", "--to", "alpha=" + cluster.get("belay.node.alpha.clients"), lines.toString()))
        {
            assertEquals(ExitCodes.OK, append.awaitExit(), append::output);
            assertTrue(append.output().contains("DURABLE"), append::output);
        }
    }
}
