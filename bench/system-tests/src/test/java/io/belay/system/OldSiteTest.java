package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Cluster.GAMMA;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.Commands.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.belay.fixture.Cluster;
import io.belay.fixture.MarketActions;
import io.belay.node.RunningNode;
import io.belay.node.config.ClusterConfig;
import io.belay.transport.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The owner and the standby return after a third node was promoted by force, and has a standby of its own. */
@Tag("slow")
class OldSiteTest
{
    private static final String DELTA = "delta";

    @TempDir
    private Path directory;

    @Test
    void shouldFenceTheOldSiteUntilAnOperatorDiscardsItsFrames()
    {
        try (Cluster cluster = Cluster.withDriver(directory).withGamma()
            .with("belay.node.delta.id", "4").with("belay.node.delta.endpoint", ClusterConfig.freeEndpoint()))
        {
            final MarketActions market = cluster.market(BTC);
            List.of(ALPHA, BETA, GAMMA, DELTA).forEach(cluster::start);
            cluster.alpha().awaitOwner(BTC, 2);
            market.append(ALPHA, 1, 8);
            assign(cluster, ALPHA, GAMMA);
            assign(cluster, ALPHA, BETA);
            market.append(ALPHA, 2, 8);
            crash(cluster, ALPHA, BETA);
            market.operate("promote", GAMMA, "--accept-loss");
            assign(cluster, GAMMA, DELTA);
            assertEquals(2, market.append(GAMMA, 1, 8));

            startFenced(cluster);
            crash(cluster, ALPHA, BETA, GAMMA, DELTA);
            startFenced(cluster);

            List.of(GAMMA, DELTA).forEach(cluster::start);
            cluster.node(GAMMA).awaitOwner(BTC, 2);
            assign(cluster, GAMMA, ALPHA, "--accept-loss");
            cluster.node(GAMMA).awaitOwner(BTC, 2);
            cluster.alpha().awaitWell(BTC);
            assertEquals(3, market.append(GAMMA, 1, 8));
        }
    }

    private static void startFenced(final Cluster cluster)
    {
        for (final RunningNode node : List.of(cluster.start(ALPHA), cluster.start(BETA)))
        {
            node.awaitState(BTC, "DIVERGED");
            Await.until("the node logs its frames", () -> node.err().contains("This node keeps txids 2 to 3"), node::err);
            assertFalse(node.market(BTC).isOwner());
            assertEquals(3, node.market(BTC).txid());
            expect(1, "DIVERGED", belay("status", node.directory()));
        }
    }

    private static void assign(final Cluster cluster, final String owner, final String standby, final String... options)
    {
        final Object[] command =
            { "assign", "--aeron-dir", cluster.aeronDirectory(), "--node", owner, "--market", BTC, "--standby", standby };
        final Object[] args = Stream.concat(Stream.of(command), Stream.of(options)).toArray();
        Await.until(standby + " is assigned", () -> 0 == belay(args).code(), cluster::log);
        cluster.node(owner).awaitOwner(BTC, 2);
    }

    private static void crash(final Cluster cluster, final String... nodes)
    {
        List.of(nodes).forEach((name) -> cluster.node(name).crash());
    }
}
