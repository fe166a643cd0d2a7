package io.belay.system;

import io.belay.client.BelayClient;
import io.belay.client.Change;
import io.belay.client.Operator;
import io.belay.client.Outcome;
import io.belay.client.ReloadReport;
import io.belay.fixture.Cluster;
import io.belay.fixture.MarketActions;
import io.belay.node.config.ClusterConfig;
import io.belay.transport.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Cluster.GAMMA;
import static io.belay.fixture.Cluster.TIMEOUT_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Changes the markets, nodes and retention of running nodes. */
@Tag("slow")
class ConfigReloadTest
{
    @TempDir
    Path directory;

    private Cluster cluster;

    @BeforeEach
    void createCluster()
    {
        cluster = Cluster.withDriver(directory).with("belay.markets.dynamic", "OPT-*");
    }

    @AfterEach
    void closeCluster()
    {
        cluster.close();
    }

    private void reload(final String... nodes)
    {
        for (final String node : nodes)
        {
            final ReloadReport report = cluster.node(node).node().reload(false);
            assertTrue(report.isDone() && report.needsRestart().isEmpty(), report::toString);
        }
    }

    private void assertRefused(final String text)
    {
        final ReloadReport report = cluster.alpha().node().reload(false);
        assertEquals(Change.Ending.REFUSED, report.ending(), report::toString);
        assertTrue(report.text().contains(text), report::text);
    }

    private Outcome append(final String market)
    {
        return MarketActions.appendDurably(cluster.connect(ALPHA).market(market), 8);
    }

    /** FRRouting/frr#10453, pgbouncer/pgbouncer#1482. */
    @Test
    void shouldApplyNothingOfAnInvalidFileAndThenAddAMarket()
    {
        cluster.startNodes();
        final long epoch = append(BTC).epoch();

        cluster.with("belay.markets", BTC + ",ETH,SOL").with("belay.market.SOL.owner", "nobody");
        assertRefused("nobody");
        assertEquals(1, cluster.alpha().status().markets().size());

        cluster.with("belay.market.SOL.owner", ALPHA);
        reload(BETA, ALPHA);
        cluster.alpha().awaitOwner("ETH", 2);

        assertEquals(1, append("ETH").txid());
        assertEquals(epoch, append(BTC).epoch());
    }

    @Test
    void shouldRefuseMarketsThatDoNotFitOrWereDeletedAndKeepTheSettingsOfACreatedOne()
    {
        cluster.with("belay.markets.max", "3").startNodes();
        final Operator operator = cluster.connect(ALPHA).operator();
        assertTrue(operator.createMarkets(List.of("OPT-1", "OPT-2"), TIMEOUT_NS).isDone());
        cluster.with("belay.markets", BTC + ",ETH");
        assertRefused("has space for 0 more markets, but needs 1");

        assertTrue(operator.closeMarkets(List.of("OPT-1"), TIMEOUT_NS).isDone());
        assertTrue(operator.deleteMarkets(List.of("OPT-1"), false, TIMEOUT_NS).isDone());
        cluster.with("belay.markets", BTC + ",OPT-1");
        assertRefused("a name is never reused");

        cluster.with("belay.markets", BTC).with("belay.market.OPT-2*.snapshots", "NONE");
        assertEquals(List.of("belay.market.OPT-2*.snapshots (it applies to an existing market)"),
            cluster.alpha().node().reload(false).needsRestart());
    }

    @Test
    void shouldReplaceAMachineByOneWithANewName()
    {
        cluster.startNodes();
        append(BTC);
        cluster.withGamma().with("belay.market.followers", GAMMA);
        reload(ALPHA, BETA);
        cluster.start(GAMMA);
        Await.until("the new node follows", () -> 1 == cluster.node(GAMMA).market(BTC).committedTxid());

        cluster.with("belay.market.standby", GAMMA).with("belay.market.followers", "none");
        cluster.common().keySet().removeIf((key) -> key.toString().startsWith("belay.node.beta."));
        assertRefused("is a replica of market " + BTC);
        cluster.market(BTC).operate("assign", ALPHA, "--standby", GAMMA);
        cluster.alpha().awaitOwner(BTC, 2);
        cluster.beta().close();
        reload(ALPHA, GAMMA);

        assertEquals(2, append(BTC).w());
        assertEquals(GAMMA,
            cluster.connect(ALPHA).operator().createMarkets(List.of("OPT-1"), TIMEOUT_NS).markets().get(0).standby());
        cluster.alpha().close();
        cluster.start(ALPHA);
        cluster.with("belay.node.delta.id", "2").with("belay.node.delta.endpoint", ClusterConfig.freeEndpoint());
        assertRefused("was the id of node beta");
    }

    @Test
    void shouldFollowTheStandbyToAnotherAddress()
    {
        cluster.startNodes();
        append(BTC);
        cluster.beta().close();
        cluster.alpha().awaitState(BTC, "REPAIRING");

        cluster.with("belay.node.beta.endpoint", ClusterConfig.freeEndpoint()).start(BETA);
        reload(ALPHA);
        cluster.alpha().awaitOwner(BTC, 2);

        assertEquals(2, append(BTC).txid());
    }

    /** apache/bookkeeper#2728: one file blocked all deletion. */
    @Test
    void shouldApplyRetentionAndNotRetainFilesForADeletedMarket()
    {
        cluster.with("belay.journal.cycle.length", "4m").startNodes();
        final BelayClient client = cluster.connect(ALPHA);
        assertTrue(client.operator().createMarkets(List.of("OPT-1"), TIMEOUT_NS).isDone());
        cluster.market("OPT-1").append(ALPHA, 2, 8);
        cluster.market("OPT-1").snapshot(ALPHA, 1);
        cluster.market(BTC).append(ALPHA, 30, 500_000);

        cluster.with("belay.journal.retention.bytes", "8m");
        reload(ALPHA);
        assertTrue(client.operator().closeMarkets(List.of("OPT-1"), TIMEOUT_NS).isDone());
        assertTrue(client.operator().deleteMarkets(List.of("OPT-1"), false, TIMEOUT_NS).isDone());

        cluster.market(BTC).awaitRetired(ALPHA, 1);
    }
}
