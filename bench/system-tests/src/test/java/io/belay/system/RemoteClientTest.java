package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Failures.connectFailure;
import static io.belay.fixture.MarketActions.appendDurably;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.node.NodeConfig;
import io.belay.node.RunningNode;
import io.belay.node.Settings;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A client that can connect to a node on another machine, which a separate media driver imitates. These tests kill or reconfigure
 * a node; the others are in {@link RemoteAccessTest}.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class RemoteClientTest
{
    private static final String BTC = "BTC-USD";
    private static final long TIMEOUT_NS = 20_000_000_000L;

    @TempDir
    private Path directory;
    private Cluster cluster;
    private BelayDriver betasDriver;
    private final List<AutoCloseable> nodes = new ArrayList<>();
    private final List<Outcome> outcomes = new ArrayList<>();

    @BeforeEach
    void startDrivers()
    {
        final int[] ports = {UdpPorts.free(), UdpPorts.free()};
        cluster = Cluster.withDriver(directory)
            .with("belay.market.failover.after", "500ms")
            .with("belay.node.alpha.clients", "127.0.0.1:" + ports[0])
            .with("belay.node.beta.clients", "127.0.0.1:" + ports[1]);
        betasDriver = BelayDriver.launch(DriverConfig.embedded());
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(nodes);
        cluster.close();
        betasDriver.close();
    }

    private RunningNode startBeta()
    {
        final Properties properties = cluster.properties(BETA);
        properties.setProperty("aeron.dir", betasDriver.aeronDirectoryName());
        final RunningNode beta = RunningNode.launch(NodeConfig.from(Settings.of(properties)));
        nodes.add(beta);

        return beta;
    }

    /** Configures a client on alpha's machine. */
    private BelayClient.Context context()
    {
        return new BelayClient.Context()
            .aeronDirectoryName(cluster.aeronDirectory())
            .connectTimeoutNs(TIMEOUT_NS)
            .outcomeTimeoutNs(TIMEOUT_NS)
            .outcomeHandler((outcome) -> outcomes.add(outcome.copy()));
    }

    @Test
    void shouldReportMissingAddress()
    {
        cluster.with("belay.node.beta.clients", "");
        startBeta();
        cluster.start(ALPHA);

        final BelayException unknown = connectFailure(context().remote(true));
        assertEquals(BelayException.Code.NO_NODE, unknown.code());
        assertTrue(unknown.getMessage().contains("belay.node.NAME.clients"), unknown::getMessage);

        assertThrows(IllegalArgumentException.class, () -> context().remoteNode(BETA, "here"));
    }

    /** The failover needs no operator and is invisible to the client, whose appends stay in order. */
    @Test
    void shouldFailOverToOtherMachineWhenLocalNodeDies()
    {
        final RunningNode beta = startBeta();
        final int count = 2_000;
        final Child alpha = Child.belay("node", cluster.file(ALPHA).toString());
        nodes.add(alpha);
        alpha.awaitLine("READY");
        beta.awaitState(BTC, "FOLLOWING");
        try (BelayClient client = BelayClient.connect(context().remote(true).resendBufferLength(1 << 20)))
        {
            assertEquals(ALPHA, client.nodeName());
            final Market market = client.market(BTC);
            appendDurably(market, 8);
            final UnsafeBuffer bytes = new UnsafeBuffer(new byte[8]);
            for (int i = 0; i < count; i++)
            {
                if (count / 2 == i)
                {
                    alpha.kill();
                }

                bytes.putLong(0, i);
                while (Market.TRY_LATER == market.append(bytes, 0, 8))
                {
                    client.await(1_000_000);
                }
            }

            Await.until("all outcomes", () -> client.await(1_000_000) >= 0 && 0 == client.inFlight(), outcomes::size);
            Await.until("its status shows it", () -> beta.market(BTC).isOwner(), () -> beta.market(BTC));
            assertEquals(BETA, market.ownerName());
        }

        assertEquals(count, outcomes.size());
        assertTrue(outcomes.stream().allMatch(Outcome::isDurable), () -> outcomes.get(outcomes.size() - 1).toString());
        assertEquals(
            LongStream.rangeClosed(2, count + 1).boxed().toList(), outcomes.stream().map(Outcome::txid).toList(),
            "none lost, none twice, in order");
    }

    @Test
    void shouldConnectJustAfterLocalNodeDied()
    {
        final RunningNode beta = startBeta();
        final Child alpha = Child.belay("node", cluster.file(ALPHA).toString());
        nodes.add(alpha);
        alpha.awaitLine("READY");
        beta.awaitState(BTC, "FOLLOWING");
        try (BelayClient client = BelayClient.connect(context().remote(true)))
        {
            appendDurably(client.market(BTC), 8);
        }

        alpha.kill();
        try (BelayClient client = BelayClient.connect(context().remote(true)))
        {
            assertEquals(BETA, client.nodeName());
            assertEquals(2, appendDurably(client.market(BTC), 8).txid());
        }
    }
}
