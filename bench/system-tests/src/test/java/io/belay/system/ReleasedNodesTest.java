package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.system.Release.BTC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.belay.cli.watch.ClusterPoller;
import io.belay.cli.watch.ClusterView;
import io.belay.cli.watch.NodeView;
import io.belay.client.BelayClient;
import io.belay.client.Outcome;
import io.belay.fanout.AgentReader;
import io.belay.fanout.BelayReader;
import io.belay.fanout.NodeFollower;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.node.CoordinatorConfig;
import io.belay.node.RunningNode;
import io.belay.node.Settings;
import io.belay.transport.Await;
import io.belay.wake.Sleeper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * During a rolling upgrade, a released node and its coordinator work with those of this version. The test is in the heavy suite,
 * because a released coordinator that is too slow for its fixed election timeout prevents the others from electing a leader.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ReleasedNodesTest
{
    private static final Pattern PLACEMENT = Pattern.compile("BTC-USD .* beta +alpha\\n");

    @TempDir
    private Path directory;

    private Child startOld(final Cluster cluster, final String classPath)
    {
        return Child.belayOn(classPath, "node", cluster.file(ALPHA).toString(), "-D" + CoordinatorConfig.MEMBER + "=c1")
            .awaitLine("READY");
    }

    private static void append(final Cluster cluster, final int w)
    {
        try (BelayClient client = BelayClient.connect(cluster.context(BETA)))
        {
            Await.until("W=" + w, () ->
            {
                final Outcome outcome = client.market(BTC).appendAndAwait(new UnsafeBuffer(new byte[8]), 0, 8);
                assertTrue(outcome.isDurable(), outcome::toString);

                return w == outcome.w();
            });

            // Longer than an eighth of this version's terms, which is the most that released versions send.
            final UnsafeBuffer longest = new UnsafeBuffer(new byte[Cluster.FRAME_LENGTH_MAX]);
            final Outcome outcome = client.market(BTC).appendAndAwait(longest, 0, longest.capacity());
            assertTrue(outcome.isDurable(), outcome::toString);
        }
    }

    private static void handOver(final Cluster cluster, final String from, final String to)
    {
        final CommandRun change = CommandRun.of(
            "handover", "--aeron-dir", cluster.aeronDirectory(), "--node", from, "--market", BTC, "--to", to);
        assertEquals(0, change.code(), change::toString);
    }

    private static CommandRun placement(final Cluster cluster)
    {
        return CommandRun.of("cluster", "keepers", "--config", cluster.file(BETA).toString());
    }

    @ParameterizedTest
    @EnumSource(from = "SECOND")
    void shouldReplicateHandOverAndDegradeWithAReleasedNode(final Release release)
    {
        final String old = release.classPath();
        try (Cluster cluster = release.cluster(directory); Child alpha = startOld(cluster, old))
        {
            final RunningNode beta = release.start(cluster, BETA);
            beta.awaitState(BTC, "FOLLOWING");
            append(cluster, 2);
            handOver(cluster, ALPHA, BETA);
            append(cluster, 2);

            Await.until("the coordinators know both replicas", () -> PLACEMENT.matcher(placement(cluster).out()).find(),
                () -> placement(cluster) + "\n" + alpha.output() + "\n" + cluster.log());
            alpha.kill();
            beta.awaitOwner(BTC, 1);
            append(cluster, 1);
            try (Child restarted = startOld(cluster, old))
            {
                beta.awaitOwner(BTC, 2);
                handOver(cluster, BETA, ALPHA);
                append(cluster, 2);
                restarted.terminate();
            }
        }

        assertEquals(
            JournalContent.of(directory.resolve(ALPHA)).frames(BTC), JournalContent.of(directory.resolve(BETA)).frames(BTC));
    }

    @Test
    void shouldHaveNoReadLeaseWhileAnOldNodeIsAReplica()
    {
        final String old = Release.THIRD.classPath();
        try (Cluster cluster = Cluster.withDriver(directory).with("belay.kv.limits.markets", BTC)
            .with("belay.market.standby.lost", "DEGRADE").with("belay.market.degrade.after", "1s");
            Child alpha = Child.belayOn(old, "node", cluster.file(ALPHA).toString()).awaitLine("READY");
            Sleeper sleeper = Sleeper.ofAgent(Path.of(cluster.aeronDirectory())))
        {
            final RunningNode beta = cluster.start(BETA);
            beta.awaitState(BTC, "FOLLOWING");
            append(cluster, 2);
            try (AgentReader atAlpha = reader(cluster, ALPHA, sleeper); AgentReader atBeta = reader(cluster, BETA, sleeper))
            {
                assertEquals(NodeFollower.NO_LEASE, atAlpha.leasedPosition());
                handOver(cluster, ALPHA, BETA);
                append(cluster, 2);
                try (Child read = Child.belayOn(old, "read", "--aeron-dir", cluster.aeronDirectory(), "--node", BETA,
                    "--market", BTC, "--all", "--limit", "1"))
                {
                    assertEquals(0, read.awaitExit(), read::output);
                }

                assertEquals(NodeFollower.NO_LEASE, atBeta.leasedPosition());
                assertFalse(alpha.output().contains("cannot be read"), alpha::output);

                alpha.kill();
                beta.awaitOwner(BTC, 1);
                Await.until("beta has a lease", () -> NodeFollower.NO_LEASE != atBeta.leasedPosition());
            }
        }
    }

    private static AgentReader reader(final Cluster cluster, final String node, final Sleeper sleeper)
    {
        return new AgentReader(
            new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()).node(node).markets(BTC), sleeper);
    }

    @Test
    void shouldShowANodeThatCannotReportAsAnOldVersionUntilItDies()
    {
        try (Cluster cluster = Cluster.withoutDriver(directory))
        {
            cluster.with("belay.market.w", "1").with("belay.market.standby", "")
                .with("belay.driver.embedded", "true").with("belay.driver.profile", "frugal")
                .with("aeron.dir", directory.resolve("aeron").toString());
            final String file = cluster.file(ALPHA).toString();
            try (Child alpha = Child.belayOn(Release.SECOND.classPath(), "node", file);
                ClusterPoller poller = new ClusterPoller(Settings.of(cluster.properties(ALPHA))))
            {
                alpha.awaitLine("READY");
                Await.until("alpha is recognized", () -> "OLD VERSION, NO ANSWER: AT_RISK".equals(summary(poller.poll())),
                    () -> poller.poll().json());

                alpha.kill();
                assertEquals("NO ANSWER, NO ANSWER: DOWN", summary(poller.poll()));
            }
        }
    }

    private static String summary(final ClusterView view)
    {
        return view.nodes().stream().map(NodeView::state).collect(Collectors.joining(", ")) + ": " + view.health();
    }
}
