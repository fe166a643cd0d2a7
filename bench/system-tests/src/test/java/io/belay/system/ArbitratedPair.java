package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.coordination.server.Coordinator;
import io.belay.fixture.Cluster;
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * The base class for tests of a market on two nodes, with a coordinator that lets one of them run degraded. A third node is
 * configured but not started.
 */
abstract class ArbitratedPair
{
    static final String BTC = "BTC-USD";

    @TempDir
    Path directory;
    Cluster cluster;
    Coordinator coordinator;
    RunningNode alpha;
    RunningNode beta;

    @BeforeEach
    void start()
    {
        cluster = Cluster.withDriver(directory).withCoordinators(1).withGamma()
            .with("belay.market.standby.lost", "ARBITER").with("belay.market.degrade.after", "300ms");
        startCoordinator();
        alpha = cluster.start(ALPHA);
        beta = cluster.start(BETA);
        awaitPair(alpha, beta);
        append(ALPHA, 2);
        Await.until("both nodes have reported to the coordinator", () -> group("keepers").out().endsWith("alpha        beta\n"),
            () -> group("keepers").out());
    }

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(cluster, coordinator);
    }

    void startCoordinator()
    {
        coordinator = cluster.coordinators().start("c1");
    }

    void append(final String node, final int w)
    {
        final Market market = cluster.connect(node).market(BTC);
        final byte[] bytes = node.getBytes(StandardCharsets.UTF_8);
        final Outcome outcome = market.appendAndAwait(new UnsafeBuffer(bytes), 0, bytes.length);
        assertTrue(outcome.isDurable(), outcome::toString);
        assertEquals(w, outcome.w(), outcome::toString);
    }

    static void awaitPair(final RunningNode owner, final RunningNode standby)
    {
        owner.awaitOwner(BTC, 2);
        standby.awaitState(BTC, "FOLLOWING");
        Await.until("the standby reports W=2", () -> 2 == standby.market(BTC).w(), () -> standby.status().markets().toString());
    }

    CommandRun group(final String... command)
    {
        return CommandRun.of(Stream.concat(Stream.of("cluster"), Stream.concat(
            Stream.of(command), Stream.of("--config", cluster.file(ALPHA).toString()))).toArray(String[]::new));
    }
}
