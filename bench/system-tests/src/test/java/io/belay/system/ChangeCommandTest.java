package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.GAMMA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.belay.client.Operator;
import io.belay.fixture.Cluster;
import io.belay.node.NodeStatus;
import io.belay.node.RunningNode;
import io.belay.node.status.PublishedMarkets;
import io.belay.transport.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The operator commands that change a market's owner or standby. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Execution(ExecutionMode.CONCURRENT) // The tests mostly wait for nodes to start.
@Tag("slow")
class ChangeCommandTest
{
    @TempDir
    private Path directory;
    private Cluster cluster;
    private RunningNode alpha;
    private RunningNode beta;

    @BeforeEach
    void start()
    {
        cluster = Cluster.withDriver(directory).with("belay.markets", "BTC-USD,ETH-USD").withGamma();
        alpha = cluster.start(ALPHA);
        beta = cluster.start(BETA);
        alpha.awaitLive("BTC-USD");
        alpha.awaitLive("ETH-USD");
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private CommandRun run(final String... args)
    {
        final List<String> all = new ArrayList<>(List.of(args));
        all.addAll(List.of("--aeron-dir", cluster.aeronDirectory()));

        return CommandRun.of(all.toArray(new String[0]));
    }

    @Test
    void shouldRefuseInvalidChangeWithReason()
    {
        assertEquals(2, run("promote", "--node", BETA).code(), "of which market?");
        assertEquals(2, run("promote", "--node", BETA, "--market", "BTC-USD", "--timeout", "5").code());
        assertRefused("does not know the market", run("promote", "--node", BETA, "--market", "XRP-USD"));
        assertRefused("node 'alpha' does",
            run("handover", "--node", BETA, "--market", "BTC-USD", "--to", ALPHA));
        assertRefused("'gamma' is not the market's standby",
            run("handover", "--node", ALPHA, "--market", "BTC-USD", "--to", "gamma"));
        assertRefused("'delta' is not configured here",
            run("assign", "--node", ALPHA, "--market", "BTC-USD", "--standby", "delta"));
        assertRefused("'gamma' is unresponsive",
            run("assign", "--node", ALPHA, "--market", "BTC-USD", "--standby", "gamma"));
        final CommandRun wrong = run("promote", "--node", BETA, "--all-of", GAMMA);
        assertRefused("owns no market", wrong);
        assertEquals("belay: gamma owns no market that has a replica on node beta; try --all-of alpha", wrong.err().strip());
    }

    private static void assertRefused(final String reason, final CommandRun run)
    {
        assertEquals(1, run.code(), run::toString);
        assertTrue(run.out().contains("REFUSED") && run.out().contains(reason), run::toString);
    }

    @Test
    void shouldPrintResultingPlacement()
    {
        final CommandRun handover = run("handover", "--node", ALPHA, "--market", "BTC-USD", "--to", BETA);
        assertEquals(0, handover.code(), handover::toString);
        assertTrue(handover.out().contains("DONE, owner beta, standby alpha, W=2, epoch 2.2"), handover::out);

        final CommandRun again = run("promote", "--node", BETA, "--market", "BTC-USD", "--format", "json");
        assertEquals(0, again.code(), again::toString);
        assertTrue(again.out().contains("\"ending\":\"DONE\",\"owner\":\"beta\",\"standby\":\"alpha\",\"w\":2"), again::out);
    }

    @Test
    void shouldReleaseDeadStandbyOnlyWhenDiskIsConfirmedWiped()
    {
        beta.close();
        Await.until("the standby missed", () -> !"LIVE".equals(alpha.market("BTC-USD").state()));
        assertRefused("the market accepts no appends until node 'beta' has caught up. If that node will never return, " +
            "'belay assign --market BTC-USD --standby NODE --old-disk-is-wiped' gives",
            run("promote", "--node", ALPHA, "--market", "BTC-USD", "--accept-loss"));
        assertRefused("confirm that its disk is wiped",
            run("assign", "--node", ALPHA, "--market", "BTC-USD", "--standby", "none"));

        final CommandRun release = run(
            "assign", "--node", ALPHA, "--market", "BTC-USD", "--standby", "none", "--old-disk-is-wiped");
        assertEquals(0, release.code(), release::toString);
        assertTrue(release.out().contains("DONE, owner alpha, W=1"), release::out);
    }

    @Test
    void shouldReplaceRunningStandby()
    {
        cluster.start(GAMMA);
        Await.until("gamma is reachable", () ->
            0 == run("assign", "--node", ALPHA, "--market", "BTC-USD", "--standby", GAMMA).code());

        final CommandRun again = run("assign", "--node", ALPHA, "--market", "BTC-USD", "--standby", GAMMA);
        assertTrue(again.out().contains("DONE, owner alpha, standby gamma, W=2"), again::out);
    }

    @Test
    void shouldReplaceLostMachineInAllItsMarkets()
    {
        final CommandRun none = run("assign", "--node", ALPHA, "--all-of", GAMMA, "--standby", BETA);
        assertEquals(6, none.code(), none::toString);
        assertTrue(none.err().contains(
            "node alpha owns no market whose standby is gamma; try --all-of beta. If gamma"), none::toString);

        final RunningNode gamma = cluster.start(GAMMA);
        beta.close();
        Await.until("the standby missed", () -> !"LIVE".equals(alpha.market("BTC-USD").state()) &&
            !"LIVE".equals(alpha.market("ETH-USD").state()));
        Await.until("gamma is reachable", () -> 0 == run(
            "assign", "--node", ALPHA, "--all-of", BETA, "--standby", GAMMA, "--old-disk-is-wiped").code(), gamma::err);
        gamma.awaitState("BTC-USD", "FOLLOWING");
        gamma.awaitState("ETH-USD", "FOLLOWING");
    }

    @Test
    void shouldNotRebalanceDegradedMarket()
    {
        beta.close();
        Await.until("the standby missed", () -> !"LIVE".equals(alpha.market("BTC-USD").state()) &&
            !"LIVE".equals(alpha.market("ETH-USD").state()));
        final CommandRun run = run("rebalance", "--node", ALPHA);
        assertEquals(1, run.code(), run::toString);
        assertTrue(run.out().startsWith("NOT BALANCED: 0 moved; markets owned: alpha 2, beta 0; refused, or not live at W=2: " +
            "BTC-USD, ETH-USD"), run::out);
    }

    @Test
    void shouldRebalanceAtEitherNode()
    {
        beta.awaitState("BTC-USD", "FOLLOWING");
        beta.awaitState("ETH-USD", "FOLLOWING");
        final CommandRun plan = run("rebalance", "--node", ALPHA, "--dry-run");
        assertEquals("would hand BTC-USD over to beta\nbalanced then: 1 moved; markets owned: alpha 1, beta 1\n", plan.out());
        assertTrue(plan.err().contains("No data would be lost"), plan::err);
        assertTrue(alpha.market("BTC-USD").isOwner(), "nothing has changed");

        final CommandRun there = run("rebalance", "--node", ALPHA);
        assertEquals(0, there.code(), there::toString);
        assertTrue(there.out().startsWith("hand BTC-USD over to beta: DONE, owner beta, standby alpha, W=2"), there::out);
        assertEquals(0, run("handover", "--node", ALPHA, "--market", "ETH-USD", "--to", BETA).code());

        final CommandRun back = run("rebalance", "--node", ALPHA, "--format", "json");
        assertEquals(0, back.code(), back::toString);
        assertTrue(back.out().startsWith("{\"change\":\"hand BTC-USD over to alpha\",\"ending\":\"DONE\""), back::out);
        assertTrue(back.out().endsWith(
            "{\"balanced\":true,\"moved\":1,\"owned\":{\"alpha\":1,\"beta\":1},\"stuck\":[]}\n"), back::out);
    }

    /** Unlike a command, this test reads the table at once after each hand-over. */
    @Test
    void shouldWaitUntilTheFormerOwnerShowsItsNewRole()
    {
        beta.awaitState("BTC-USD", "FOLLOWING");
        final Map<String, Operator> operators =
            Map.of(ALPHA, cluster.connect(ALPHA).operator(), BETA, cluster.connect(BETA).operator());
        for (int round = 0; round < 10; round++)
        {
            final String from = 0 == round % 2 ? ALPHA : BETA;
            final String to = 0 == round % 2 ? BETA : ALPHA;
            assertTrue(operators.get(from).handOver("BTC-USD", to, TimeUnit.SECONDS.toNanos(60)).isDone());

            final NodeStatus.Market market = PublishedMarkets.awaitStable(cluster.aeronDirectory(), from).get(0);

            assertEquals(List.of(to, from, "FOLLOWING"), List.of(market.owner(), market.standby(), market.state()));
        }
    }

    @Test
    void shouldCountAMarketThatWasJustHandedOver()
    {
        beta.awaitState("BTC-USD", "FOLLOWING");
        for (int round = 0; round < 3; round++)
        {
            assertEquals(0, run("handover", "--node", ALPHA, "--market", "BTC-USD", "--to", BETA).code());
            assertEquals(
                new CommandRun(0, "balanced: 0 moved; markets owned: alpha 1, beta 1\n", ""), run("rebalance", "--node", ALPHA));

            assertEquals(0, run("handover", "--node", BETA, "--market", "BTC-USD", "--to", ALPHA).code());
            assertEquals("would hand BTC-USD over to beta\nbalanced then: 1 moved; markets owned: alpha 1, beta 1\n",
                run("rebalance", "--node", BETA, "--dry-run").out());
        }
    }

    @Test
    void shouldPromoteForAllMarketsOfANode()
    {
        final CommandRun all = run("promote", "--node", BETA, "--all-of", ALPHA);
        assertEquals(0, all.code(), all::toString);
        assertTrue(all.out().contains("2 of 2 markets"), all::out);
    }
}
