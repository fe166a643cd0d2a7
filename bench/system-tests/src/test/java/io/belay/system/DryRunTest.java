package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.fixture.Cluster;
import io.belay.node.MayGoAlone;
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Compares each dry run with the result of the real command that follows it. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Execution(ExecutionMode.CONCURRENT) // Most of the time they wait for nodes.
@Tag("slow")
class DryRunTest
{
    private static final String NO_LOSS = "\"mayLose\":false";
    private static final String LOSS = "\"mayLose\":true";

    @TempDir
    private Path directory;
    private Cluster cluster;
    private RunningNode alpha;
    private RunningNode beta;

    @BeforeEach
    void startDriver()
    {
        cluster = Cluster.withDriver(directory).withGamma();
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private void startNodes()
    {
        alpha = cluster.start(ALPHA);
        beta = cluster.start(BETA);
        awaitPair(alpha, beta);
    }

    private static void awaitPair(final RunningNode owner, final RunningNode standby)
    {
        owner.awaitOwner(BTC, 2);
        Await.until("both show the pair", () -> "FOLLOWING".equals(standby.market(BTC).state()) &&
            2 == standby.market(BTC).w() && owner.market(BTC).position() == standby.market(BTC).position() &&
            owner.market(BTC).standby().equals(standby.market(BTC).standby()), () -> standby.market(BTC));
    }

    private CommandRun run(final String line)
    {
        return CommandRun.of(Stream.concat(Stream.of(line.split(" ")), Stream.of("--aeron-dir", cluster.aeronDirectory()))
            .toArray(String[]::new));
    }

    private List<Long> epochs()
    {
        return Stream.of(alpha, beta).filter((node) -> node.status().alive()).map((node) -> node.market(BTC).epoch()).toList();
    }

    private void assertRefused(final String line, final String words)
    {
        final CommandRun dry = run(line + " --dry-run");
        assertTrue(1 == dry.code() && dry.out().contains("would be REFUSED"), dry::toString);
        assertTrue(dry.out().replaceAll("\\s+", " ").contains(words), dry::out);
        assertTrue(dry.out().lines().allMatch((each) -> each.length() <= 80), dry::out);

        final CommandRun real = run(line);
        assertTrue(1 == real.code() && real.out().contains(": REFUSED"), real::toString);
    }

    private void assertDone(final String line, final String owner, final int w, final String words)
    {
        final String end = "\"DONE\",\"owner\":\"" + owner + "\",\"standby\":\"\\w*\",\"w\":" + w + ",.*\\R";
        final CommandRun dry = run(line + " --format json --dry-run");
        assertTrue(0 == dry.code() && dry.out().matches(".*\"ending\":\"PLANNED\",\"expected\":" + end), dry::toString);
        assertTrue(dry.out().contains(words), dry::out);

        final CommandRun real = run(line + " --format json");
        assertTrue(0 == real.code() && real.out().matches(".*\"ending\":" + end), real::toString);
    }

    @Test
    void shouldPredictResultWithResponsiveOwner()
    {
        startNodes();
        assertRefused("promote --node beta --market XRP-USD", "does not know the market");
        assertRefused("promote --node beta --all-of gamma", "gamma owns no market");
        assertRefused("handover --node beta --market BTC-USD --to alpha", "run the command on alpha");
        assertRefused("handover --node alpha --market BTC-USD --to gamma", "gamma is not the market's standby");
        assertRefused("assign --node alpha --market BTC-USD --standby alpha", "name another node");
        assertRefused("assign --node alpha --market BTC-USD --standby delta", "the nodes are alpha, beta, gamma");

        final List<Long> before = epochs();
        assertTrue(run("assign --node alpha --all-of beta --standby gamma --dry-run").out().contains("whether gamma is running"));
        assertEquals(0, run("promote --node beta --all-of alpha --accept-loss --dry-run").code());
        assertEquals(0, run("promote --node beta --market BTC-USD --dry-run").code());
        assertEquals(0, run("handover --node alpha --market BTC-USD --to beta --dry-run").code());
        assertDone("assign --node alpha --market BTC-USD --standby beta", ALPHA, 2, "already the standby");
        assertEquals(before, epochs(), "nothing has changed");

        assertDone("handover --node alpha --market BTC-USD --to beta", BETA, 2, NO_LOSS);
        awaitPair(beta, alpha);
        assertDone("promote --node alpha --market BTC-USD", ALPHA, 2, NO_LOSS);
        awaitPair(alpha, beta);
        assertDone("assign --node alpha --market BTC-USD --standby none", ALPHA, 1, "beta is released");
        beta.awaitState(BTC, "RELEASED");
        assertRefused("promote --node beta --market BTC-USD", "alpha is running");
        assertDone("assign --node alpha --market BTC-USD --standby beta", ALPHA, 2, NO_LOSS);
    }

    @Test
    void shouldPredictNoLossWhenStandbyOfDeadOwnerMayRunDegraded()
    {
        startNodes();
        Await.until("the right is known", () -> MayGoAlone.STANDBY == beta.market(BTC).mayGoAlone());
        alpha.crash();
        beta.awaitState(BTC, "OWNER_SILENT");
        assertTrue(run("promote --node beta --market BTC-USD --accept-loss --dry-run --format json").out().contains(NO_LOSS));
        assertDone("promote --node beta --market BTC-USD", BETA, 1, NO_LOSS);
    }

    @Test
    void shouldPredictLossWhenDeadOwnerMayHaveRunDegraded()
    {
        cluster.with("belay.market.standby.lost", "DEGRADE");
        startNodes();
        alpha.crash();
        beta.awaitState(BTC, "OWNER_SILENT");
        assertRefused("promote --node beta --market BTC-USD", "no permission to run degraded");
        beta.awaitState(BTC, "OWNER_SILENT");
        assertDone("promote --node beta --market BTC-USD --accept-loss", BETA, 1, LOSS);
    }

    @Test
    void shouldReportThatCoordinatorsDecide()
    {
        cluster.withCoordinators(1).with("belay.market.standby.lost", "ARBITER").with("belay.market.failover.after", "1h");
        cluster.coordinators().start("c1");
        startNodes();
        Await.until("the coordinator knows the pair, and beta knows it", () ->
            "c1".equals(beta.status().coordinators().leader()) &&
            CommandRun.of("cluster", "keepers", "--config", cluster.file(ALPHA).toString()).out().contains(BTC));
        alpha.crash();
        beta.awaitState(BTC, "OWNER_SILENT");
        assertDone("promote --node beta --market BTC-USD", BETA, 1, "if the coordinators grant permission");
    }

    @Test
    void shouldPredictChangesThatNeedUnreachableStandby()
    {
        startNodes();
        beta.crash();
        Await.until("the standby missed", () -> !alpha.market(BTC).isWell());
        assertRefused("handover --node alpha --market BTC-USD --to beta", "has not caught up");
        assertRefused("promote --node alpha --market BTC-USD", "is not accepting appends");
        assertRefused("assign --node alpha --market BTC-USD --standby none", "--old-disk-is-wiped");
        assertDone("assign --node alpha --market BTC-USD --standby none --old-disk-is-wiped", ALPHA, 1, LOSS);
    }
}
