package io.belay.system;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.bench.network.HostLink;
import io.belay.bench.network.Network;
import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.fixture.Cluster;
import io.belay.fixture.Commands;
import io.belay.fixture.Service;
import io.belay.fixture.Services;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;
import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A pair of nodes whose link is slow or loses packets. */
@Tag("slow")
class BadLinkTest
{
    private static final String BULK = "bulk";
    private static final String LIVE = "live";
    private static final int FRAME_BYTES = 4_000;
    private static final int FRAMES = 1_000;

    private final List<String> failures = new ArrayList<>();
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[FRAME_BYTES]);
    private Cluster cluster;
    private Services services;
    private BelayClient client;

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(client, cluster);
    }

    @Test
    void shouldKeepAppendingAndReportTheCause(@TempDir final Path directory) throws Exception
    {
        cluster = Cluster.inNamespaces(directory, Network.Family.IPV4, ALPHA, BETA).with("belay.markets", BULK + "," + LIVE)
            .with("belay.market.bulk.standby.lost", "DEGRADE").with("belay.market.bulk.degrade.after", "100ms")
            .with("belay.driver.embedded", "true").with("belay.driver.profile", "frugal").with("belay.replica.timeout", "4s")
            .with("belay.disk.timeout", "30s");
        services = cluster.services();
        final Service alpha = services.addNode(ALPHA, ALPHA);
        services.addNode(BETA, BETA);
        services.startAll();
        services.await("the pair has not started", () -> services.areAllReady() && isLive(BULK, 2) && isLive(LIVE, 2));
        client = BelayClient.connect(new BelayClient.Context().aeronDirectoryName(services.aeronDirectory(ALPHA).toString())
            .connectTimeoutNs(Cluster.TIMEOUT_NS).outcomeTimeoutNs(Cluster.TIMEOUT_NS)
            .outcomeHandler((outcome) -> failures.addAll(outcome.isDurable() ? List.of() : List.of(outcome.toString()))));

        assertCatchUpLeavesRoom();
        assertLossIsReported();
        assertSlowStandbyIsReported();

        assertEquals(List.of(), failures);
        assertEquals(1, status().errors().stream().filter((error) -> error.firstLine().contains("is unresponsive"))
            .mapToInt(NodeStatus.ObservedError::count).sum(), () -> String.join("\n", alpha.messages()));
    }

    private void assertCatchUpLeavesRoom()
    {
        cluster.network().host(ALPHA).dropPacketsFrom(cluster.network().host(BETA));
        services.await("the market has not degraded", () -> isLive(BULK, 1));
        append(BULK, FRAMES, FRAME_BYTES);
        final HostLink link = cluster.network().host(ALPHA).link();
        final long startBytes = link.sentBytes();
        cluster.network().host(BETA).link().limitRate(5, 256 << 10);
        cluster.network().host(ALPHA).heal();
        services.await("the standby is not back", () -> isLive(LIVE, 2));

        final long liveBytes = link.sentBytes();
        int count = 0;
        while (!isLive(BULK, 2))
        {
            append(LIVE, 1, 8);
            count++;
        }

        final long bytesPerAppend = (link.sentBytes() - liveBytes) / count;
        assertTrue(bytesPerAppend < 512 << 10, "a live append has waited behind " + bytesPerAppend + " bytes");
        final double ratio = (double)(link.sentBytes() - startBytes) / FRAMES / FRAME_BYTES;
        assertTrue(ratio <= 1.2, ratio + " bytes were sent per byte");
    }

    private void assertLossIsReported()
    {
        cluster.network().hosts().forEach((host) -> host.dropPacketsAtRandom(5));
        for (int i = 0; i < 200; i++)
        {
            append(LIVE, 1, 256);
        }

        cluster.network().heal();
        assertNotEquals(0, status().value(NodeField.LINK_NAKS));
        assertNotEquals(0, status().value(NodeField.LINK_RETRANSMITS));
    }

    private void assertSlowStandbyIsReported()
    {
        cluster.network().host(BETA).link().limitRate(1, 256 << 10);
        services.await("the standby is not reported as slow", () ->
        {
            append(LIVE, 50, FRAME_BYTES);

            return status().markets().stream().anyMatch(NodeStatus.Market::isStandbySlow);
        });
        Commands.expect(1, "SLOW STANDBY", Commands.belay("status", services.filesOf(ALPHA)));

        cluster.network().heal();
        services.await("the standby is still reported as slow", () ->
        {
            append(LIVE, 1, 8);

            return status().markets().stream().noneMatch(NodeStatus.Market::isStandbySlow);
        });
        Commands.expect(0, "packet loss: ", Commands.belay("status", services.filesOf(ALPHA)));
    }

    private void append(final String name, final int count, final int length)
    {
        final Market market = client.market(name);
        for (int i = 0; i < count; i++)
        {
            Await.until("an append", () -> client.poll() >= 0 && Market.TRY_LATER != market.append(frame, 0, length));
        }

        Await.until("all outcomes", () -> client.poll() >= 0 && 0 == client.inFlight());
    }

    private boolean isLive(final String name, final int w)
    {
        return status().markets().stream().anyMatch((market) -> name.equals(market.name()) && market.isWell() && w == market.w());
    }

    private NodeStatus status()
    {
        return NodeStatus.read(services.filesOf(ALPHA));
    }
}
