package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.aeron.Aeron;
import io.belay.fixture.Cluster;
import io.belay.journal.JournalInUseException;
import io.belay.node.ConfigException;
import io.belay.node.NodeConfig;
import io.belay.node.NodeFailure;
import io.belay.node.NodeRefusedException;
import io.belay.node.NodeStatus;
import io.belay.node.RunningNode;
import io.belay.node.Settings;
import io.belay.transport.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The conditions that prevent a node from starting, and their messages. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StartTest
{
    @TempDir
    private Path directory;
    private Cluster cluster;

    @BeforeEach
    void start()
    {
        cluster = Cluster.withDriver(directory);
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private NodeRefusedException refusal(final NodeFailure.Kind kind)
    {
        final NodeRefusedException refusal = assertThrows(NodeRefusedException.class, () -> cluster.start(ALPHA));
        assertEquals(kind, refusal.kind(), refusal.getMessage());

        return refusal;
    }

    @Test
    void shouldNameTheDirectoryWhenItIsAFile() throws IOException
    {
        Files.writeString(cluster.directoryOf(ALPHA), "not a directory");
        assertEquals("belay.dir=" + cluster.directoryOf(ALPHA) + " cannot be used: the path is not a directory",
            refusal(NodeFailure.Kind.NOT_USABLE).getMessage());
    }

    @Test
    void shouldNameTheDirectoryWhenItCannotBeMade()
    {
        // Not even root can create a directory there.
        final Path nowhere = Path.of("/proc/belay/alpha");
        assumeTrue(Files.isDirectory(Path.of("/proc/self")), "there is no /proc");
        cluster.with("belay.dir", nowhere.toString()).with("belay.node", ALPHA);
        final NodeRefusedException refusal = assertThrows(NodeRefusedException.class,
            () -> RunningNode.launch(NodeConfig.from(Settings.of(cluster.common()))));
        assertTrue(refusal.getMessage().startsWith("belay.dir=" + nowhere + " cannot be used: "), refusal.getMessage());
        assertEquals(6, refusal.kind().exitCode());
    }

    @Test
    void shouldNameThePidWhenAnotherNodeUsesTheDirectory()
    {
        final RunningNode alpha = cluster.start(ALPHA);
        final JournalInUseException refusal =
            assertThrows(JournalInUseException.class, () -> cluster.start(ALPHA));
        assertTrue(refusal.getMessage().contains("process " + ProcessHandle.current().pid()), refusal.getMessage());
        assertTrue(refusal.getMessage().contains(cluster.directoryOf(ALPHA).toString()), refusal.getMessage());

        // The first node is not affected.
        assertTrue(alpha.status().alive());
    }

    @Test
    void shouldNameTheDirectoryWhenNoDriverIsThere()
    {
        final String gone = cluster.aeronDirectory();
        cluster.machine().stopDriver();
        cluster.with("aeron.dir", gone).with("belay.driver.timeout", "1s");
        final NodeRefusedException refusal = refusal(NodeFailure.Kind.DRIVER_MISSING);
        assertTrue(refusal.getMessage().startsWith("no media driver is running in " + gone +
            "; start one with 'belay driver --dir " +
            gone + "'"), refusal.getMessage());
        assertEquals(4, refusal.kind().exitCode());
        assertFalse(NodeStatus.read(cluster.directoryOf(ALPHA)).alive());
    }

    @Test
    void shouldRejectInvalidAeronClientSetting()
    {
        cluster.with("aeron.client.resource.linger.duration", "long");
        final String refusal = assertThrows(ConfigException.class, () -> cluster.start(ALPHA)).getMessage();
        assertTrue(refusal.contains("aeron.client.resource.linger.duration: long"), refusal);
    }

    @Test
    void shouldApplyAeronClientSettingsFromFile()
    {
        cluster.with("aeron.client.name", "node-of-a-file").start(ALPHA);
        try (Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(cluster.aeronDirectory())))
        {
            final List<String> labels = new ArrayList<>();
            Await.until("the client is named", () ->
            {
                labels.clear();
                aeron.countersReader().forEach((id, label) -> labels.add(label));

                return labels.stream().anyMatch((label) -> label.contains("name=node-of-a-file"));
            }, () -> labels);
        }
    }

    @Test
    void shouldNameTheKeyWhenThePortIsTaken() throws IOException
    {
        final String endpoint = cluster.get("belay.node.alpha.endpoint");
        final int port = Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1));
        try (DatagramSocket taken = new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)))
        {
            final NodeRefusedException refusal = refusal(NodeFailure.Kind.NOT_USABLE);
            assertTrue(taken.isBound());
            assertEquals("belay.node.alpha.endpoint=" + endpoint + " cannot be used: another process is listening on this " +
                "UDP port; 'ss -lunp' shows which", refusal.getMessage());
            assertEquals(6, refusal.kind().exitCode());
        }

        // The failed start leaves nothing that would prevent the next one.
        final RunningNode alpha = cluster.start(ALPHA);
        assertTrue(alpha.status().alive());
    }

    private boolean isReported(final String words)
    {
        try
        {
            return NodeStatus.read(cluster.directoryOf(ALPHA)).errors().stream()
                .anyMatch((error) -> error.firstLine().contains(words));
        }
        catch (final ConfigException ex)
        {
            return false; // The node has not published its status yet.
        }
    }

    @Test
    void shouldLogAndWaitUntilLocalAddressIsAssigned() throws InterruptedException
    {
        cluster.with("belay.node.alpha.endpoint", "192.0.2.1:9001");
        final Thread start = new Thread(() -> assertThrows(RuntimeException.class, () -> cluster.start(ALPHA)));
        start.start();
        Await.until("words about the address", () -> isReported("the address is not assigned to this machine"));
        assertTrue(NodeStatus.read(cluster.directoryOf(ALPHA)).starting());

        start.interrupt();
        start.join();
    }

    @Test
    void shouldSaveMarketNamesForJournalTools()
    {
        cluster.with("belay.market.w", "1").with("belay.market.standby", "");
        final RunningNode first = cluster.start(ALPHA);
        first.awaitLive("BTC-USD");
        first.close();
        cluster.with("belay.markets", "ETH-USD");
        cluster.start(ALPHA).awaitLive("ETH-USD");

        final String directory = cluster.directoryOf(ALPHA).toString();
        final String dump = CommandRun.of("dump", directory).out();
        assertTrue(dump.contains(" BTC-USD ") && dump.contains(" ETH-USD "), dump);
    }

    @Test
    void shouldWarnWhenJournalOverridesConfiguration()
    {
        cluster.with("belay.markets", "BTC-USD").with("belay.market.w", "1").with("belay.market.standby", "");
        final RunningNode first = cluster.start(ALPHA);
        first.awaitLive("BTC-USD");
        first.close();

        cluster.with("belay.market.w", "2").with("belay.market.standby", BETA);
        final RunningNode second = cluster.start(ALPHA);
        assertTrue(second.err().contains("WARNING market BTC-USD: the configuration specifies owner alpha, standby beta, " +
            "W=2; the journal records owner alpha, W=1, and the journal takes precedence"), second.err());
        second.awaitLive("BTC-USD");
        assertTrue(second.market("BTC-USD").configDiffers());
        assertEquals(1, second.market("BTC-USD").w());
    }
}
