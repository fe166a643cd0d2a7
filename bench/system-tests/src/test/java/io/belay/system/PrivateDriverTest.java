package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.aeron.Aeron;
import io.aeron.driver.Configuration;
import io.aeron.protocol.HeaderFlyweight;
import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.driver.DriverConfig;
import io.belay.driver.DriverProfile;
import io.belay.driver.LinkConfig;
import io.belay.driver.SecretFile;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.node.NodeCounters;
import io.belay.node.NodeFailure;
import io.belay.node.RunningNode;
import io.belay.node.config.Endpoint;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that runs a private driver for its links, and the cases in which it must not. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class PrivateDriverTest
{
    private static final DriverConfig FRUGAL = DriverConfig.of(DriverProfile.FRUGAL);

    @TempDir
    private Path directory;
    private Cluster cluster;

    private void prepare(final DriverConfig drivers)
    {
        cluster = Cluster.onMachines(directory, drivers)
            .with("belay.driver.profile", "frugal");
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private Path privateDirectory()
    {
        return Path.of(cluster.machine(ALPHA).aeronDirectory(), "belay-node-1.driver");
    }

    private InetSocketAddress address(final String key)
    {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), new Endpoint(key, cluster.get(key)).port());
    }

    private static void assertFallsBack(final RunningNode node, final String reason)
    {
        assertFalse(node.node().hasPrivateDriver());
        assertTrue(node.err().contains(reason) && node.err().contains("belay.driver.private=false"), node::err);
    }

    @ParameterizedTest
    @CsvSource({"older driver,does not publish its settings", "missing file,does not exist", "other file,the same file", "none,"})
    void shouldEncryptWhenOnlyTheMachinesDriverIsGivenTheSecret(final String obstacle, final String reason) throws IOException
    {
        prepare(FRUGAL);
        cluster.machine(ALPHA).writeSecrets(SecretFile.newSecret());
        cluster.machine("other").writeSecrets("plain");
        final Path published = Path.of(cluster.machine(ALPHA).aeronDirectory(), "belay-driver.properties");
        switch (obstacle)
        {
            case "older driver" -> Files.delete(published);
            case "missing file" -> Files.delete(cluster.machine(ALPHA).secretFile());
            case "other file" ->
                Files.writeString(published, Files.readString(published).replace("alpha.secret", "other.secret"));
            default -> assertFalse(SecretFile.containsSecret(Files.readString(published)));
        }

        try (DatagramSocket beta = new DatagramSocket(address("belay.node.beta.endpoint")))
        {
            final RunningNode alpha = cluster.start(ALPHA, LinkConfig.FILE_KEY, "");
            final DatagramPacket first = new DatagramPacket(new byte[2048], 2048);
            beta.receive(first);

            assertEquals((byte)0x81, first.getData()[HeaderFlyweight.VERSION_FIELD_OFFSET]);
            assertEquals(null == reason, alpha.node().hasPrivateDriver(), alpha::err);
            Optional.ofNullable(reason).ifPresent((text) -> assertFallsBack(alpha, text));
        }
    }

    @Test
    void shouldUseTheMachinesDriverIfThatIsInAnotherNetworkNamespace() throws IOException
    {
        prepare(FRUGAL);
        final Path published = Path.of(cluster.machine(ALPHA).aeronDirectory(), "belay-driver.properties");
        Files.writeString(published, Files.readString(published).replaceFirst(":\\[\\d+]", ":[1]"));

        assertFallsBack(cluster.start(ALPHA), "network namespace is net:[1]");
    }

    @Test
    void shouldNotCompeteForTheSenderPortsOfTheMachinesDriver()
    {
        final int port = UdpPorts.free(2);
        prepare(FRUGAL.with(Configuration.SENDER_WILDCARD_PORT_RANGE_PROP_NAME, port + " " + (port + 1), "test"));

        assertFallsBack(cluster.start(ALPHA), "cannot share the ports of aeron.sender.wildcard.port.range");
    }

    @ParameterizedTest
    @CsvSource({"SHARED,belay.driver.private,false", "SHARED,belay.threading,DEDICATED", "DEDICATED,belay.threading,SHARED"})
    void shouldUseTheMachinesDriverWithoutAWarningWhereConfigured(final String mode, final String key, final String value)
    {
        prepare(FRUGAL.with(Configuration.THREADING_MODE_PROP_NAME, mode, "test"));
        final RunningNode alpha = cluster.start(ALPHA, key, value);

        assertFalse(alpha.node().hasPrivateDriver() || Files.exists(privateDirectory()));
        assertFalse(alpha.err().contains("private"), alpha::err);
    }

    @Test
    void shouldCopyTheTuningOfTheMachinesDriverAndRemoveItsDirectoryAtTheEnd()
    {
        prepare(FRUGAL.with(Configuration.CLIENT_LIVENESS_TIMEOUT_PROP_NAME, "13s", "test"));
        final RunningNode alpha = cluster.start(ALPHA);
        try (Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(privateDirectory().toString())))
        {
            assertEquals(TimeUnit.SECONDS.toNanos(13), aeron.context().interServiceTimeoutNs());
        }

        alpha.close();
        assertFalse(Files.exists(privateDirectory()));
    }

    @Test
    void shouldAddTheRefusedDatagramsOfBothDriversSinceTheNodeStarted() throws IOException
    {
        prepare(FRUGAL);
        cluster.machine(ALPHA).writeSecrets(SecretFile.newSecret());
        cluster.with("belay.node.alpha.clients", "127.0.0.1:" + UdpPorts.free());
        final RunningNode alpha = cluster.start(ALPHA);
        try (DatagramSocket socket = new DatagramSocket())
        {
            for (final String port : List.of("endpoint", "endpoint", "clients"))
            {
                socket.send(new DatagramPacket(new byte[64], 64, address("belay.node.alpha." + port)));
            }
        }

        Await.until("all are counted", () -> 3 == alpha.status().value(NodeCounters.NodeField.LINK_PLAIN), alpha::status);

        alpha.close();
        final RunningNode again = cluster.start(ALPHA);
        Await.until("links are shown", () -> 0 < again.status().value(NodeCounters.NodeField.LINK_SEALED), again::status);
        assertEquals(0, again.status().value(NodeCounters.NodeField.LINK_PLAIN));
    }

    @Test
    void shouldAcceptTheLongestFrameAsSoonAsThePreviousOneIsDurable()
    {
        prepare(FRUGAL);
        cluster.start(BETA);
        cluster.start(ALPHA).awaitOwner(BTC, 2);
        final List<Boolean> outcomes = new ArrayList<>();
        final BelayClient client = cluster.closeLater(
            BelayClient.connect(
                cluster.machine(ALPHA).clientContext().outcomeHandler((outcome) -> outcomes.add(outcome.isDurable()))));
        final Market market = client.market(BTC);
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[Cluster.FRAME_LENGTH_MAX]);
        for (int i = 0; i < 16; i++)
        {
            // Shorter frames vary the padding that the end of a term needs.
            assertNotEquals(Market.TRY_LATER, market.append(frame, 0, frame.capacity() - (0 == i % 3 ? 500 : 0)), "frame " + i);
            Await.until("the outcome", () -> client.poll() >= 0 && !outcomes.isEmpty());
            assertTrue(outcomes.remove(0));
        }
    }

    @Test
    void shouldFailLikeAnyLossOfADriverWhenItsDirectoryIsDeleted()
    {
        prepare(FRUGAL);
        final RunningNode alpha = cluster.start(ALPHA);
        IoUtil.delete(privateDirectory().toFile(), false);

        Await.until("the node fails", () -> null != alpha.failure(), alpha::err);
        assertEquals(NodeFailure.Kind.DRIVER_LOST, alpha.failure().kind(), alpha.failure()::toString);
    }

    /** Without a private driver, the killed node's port stays bound until the next timer of the machine's driver. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReplaceAKilledNodeAndKeepItsClient(final boolean wasPrivate) throws IOException
    {
        prepare(FRUGAL.with(Configuration.TIMER_INTERVAL_PROP_NAME, wasPrivate ? "100ms" : "4900ms", "test"));
        cluster.start(BETA);
        final Child killed = cluster.children().belay("node", cluster.file(ALPHA).toString(),
            "-Daeron.dir=" + cluster.machine(ALPHA).aeronDirectory(), "-Dbelay.driver.private=" + wasPrivate).awaitLine("READY");
        assertTrue(killed.output().contains(wasPrivate ? " linkDriver=private " : " linkDriver=shared "), killed::output);
        final Market market =
            cluster.closeLater(BelayClient.connect(cluster.machine(ALPHA).clientContext().resendBufferLength(1 << 21)))
                .market(BTC);
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[8]);
        assertEquals(1, market.appendAndAwait(frame, 0, 8).txid());
        killed.kill();
        final Path leftover = Files.createFile(Files.createDirectories(privateDirectory()).resolve("old.logbuffer"));

        assertTrue(cluster.start(ALPHA).node().hasPrivateDriver());
        assertFalse(Files.exists(leftover));
        assertEquals(2, market.appendAndAwait(frame, 0, 8).txid());
    }
}
