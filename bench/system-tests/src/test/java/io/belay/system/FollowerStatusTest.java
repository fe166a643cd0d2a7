package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Cluster.GAMMA;
import static io.belay.fixture.Commands.belay;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.belay.cli.watch.CoordinatorMetrics;
import io.belay.cli.watch.ExpectedResources;
import io.belay.cli.watch.Metrics;
import io.belay.cli.watch.MonitoredNodes;
import io.belay.cli.watch.MonitoredStores;
import io.belay.cli.watch.Readiness;
import io.belay.cli.watch.RedisMetrics;
import io.belay.fanout.BelayReader;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.node.MarketFollower;
import io.belay.node.RunningNode;
import io.belay.node.Settings;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the status commands, the metrics and the event log say about the followers of real nodes. */
@Tag("slow")
class FollowerStatusTest
{
    /** The metrics that exist only for a market with followers. */
    static final Pattern METRIC = Pattern.compile("belay_(?:follower_|market_below_minimum_w|market_unplanned_swaps)\\w*");

    @TempDir
    private Path directory;
    private Cluster cluster;

    @BeforeEach
    void configure()
    {
        cluster = Cluster.withDriver(directory).withGamma().with("belay.market.followers", GAMMA)
            .with("belay.market.w.min", "2").with("belay.market.standby.lost", "DEGRADE").with("belay.replica.timeout", "1s")
            .with("belay.market.degrade.after", "100ms");
    }

    @AfterEach
    void close()
    {
        cluster.close();
    }

    @Test
    void shouldShowEachStepOfASwapAndOfTheLossOfASecondNode() throws IOException
    {
        final RunningNode gamma = cluster.start(GAMMA);
        await(1, BTC + " +follower +WAITING .*follower gamma receives no entries", () -> status(GAMMA));
        assertFalse(Readiness.problems(sample(GAMMA).get(0)).isEmpty());

        final RunningNode alpha = cluster.start(ALPHA);
        final RunningNode beta = cluster.start(BETA);
        alpha.awaitOwner(BTC, 2);
        cluster.market(BTC).append(ALPHA, 10, 8);
        await(0, "\ngamma +" + BTC + " +FOLLOWING +10 +0 +0 ", () -> status(ALPHA));
        await(0, BTC + " +follower +FOLLOWING .*\ngamma +" + BTC + " +FOLLOWING +10 +0 +0 ", () -> status(GAMMA));
        await(0, "\"role\":\"follower\".*\"minimumW\":2,.*\"followers\":\\[\\{\"follower\":\"gamma\",\"site\":null",
            () -> belay("status", cluster.directoryOf(GAMMA), "--format", "json"));
        assertEquals(List.of(), Readiness.problems(sample(GAMMA).get(0)));
        assertEquals(List.of(), namedMetrics().stream().filter((name) -> !metrics(ALPHA).contains('\n' + name + '{')).toList());
        assertTrue(metrics(GAMMA).contains("belay_market_well{node=\"gamma\",market=\"BTC-USD\"} 1"));
        final BelayReader reader = cluster.closeLater(
            BelayReader.connect(new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()).node(GAMMA)));
        awaitStale(reader, false);

        beta.crash();
        await(1, "\nbeta +" + BTC + " +NO_REPORT .*follower beta does not report", () -> status(ALPHA));
        await(1, "LIVE +0 +stops\n.*\nbeta +" + BTC + " +NO_REPORT", this::clusterStatus);
        await(0, "swap +" + BTC + ": gamma is the standby, and beta is no longer a replica.*has failed", () -> events(ALPHA));
        await(0, "follower +" + BTC + ": follower beta is NO_REPORT", () -> events(ALPHA));
        await(0, BTC + " +standby +FOLLOWING ", () -> status(GAMMA));
        assertFalse(status(ALPHA).out().contains("not as configured"));
        assertTrue(metrics(ALPHA).contains("belay_market_unplanned_swaps_total{node=\"alpha\",market=\"BTC-USD\"} 1"));

        gamma.crash();
        final String stopped = await(1, "owner +REPAIRING .*BELOW w.min", () -> status(ALPHA));
        assertFalse(stopped.contains("on one disk only"), stopped);
        assertTrue(metrics(ALPHA).contains("belay_market_below_minimum_w{node=\"alpha\",market=\"BTC-USD\"} 1"));
        assertTrue(metrics(ALPHA).contains("belay_market_short_of_disks{node=\"alpha\",market=\"BTC-USD\"} 0"));
        assertFalse(events(ALPHA).out().contains("one-disk"));

        alpha.close();
        final String log = cluster.start(ALPHA).err();
        assertFalse(log.contains("only one disk") || log.contains("takes precedence"), log);
    }

    @Test
    void shouldNotCallSwapPlannedIfStandbyIsDownAfterRestart()
    {
        final RunningNode gamma = cluster.start(GAMMA);
        final RunningNode beta = cluster.start(BETA);
        final RunningNode alpha = cluster.start(ALPHA);
        await(0, "\ngamma +" + BTC + " +FOLLOWING", () -> status(ALPHA));
        gamma.crash();
        alpha.crash();
        beta.crash();

        cluster.start(GAMMA);
        cluster.start(ALPHA);
        final String events = await(0, "swap .*beta is no longer a replica", () -> events(ALPHA));
        assertTrue(events.contains("beta was unavailable"), events);
    }

    @Test
    void shouldNotCountAPlannedSwapAndShouldNoticeTheLossOfTheOwner()
    {
        cluster.start(GAMMA);
        final RunningNode beta = cluster.start(BETA);
        final RunningNode alpha = cluster.start(ALPHA);
        await(0, "\ngamma +" + BTC + " +FOLLOWING", () -> status(ALPHA));

        beta.leave();
        await(0, "swap .*a planned change", () -> events(ALPHA));
        final RunningNode returned = cluster.start(BETA);
        await(0, BTC + " +follower +FOLLOWING ", () -> status(BETA));
        assertTrue(metrics(ALPHA).contains("belay_market_unplanned_swaps_total{node=\"alpha\",market=\"BTC-USD\"} 0"));
        final BelayReader reader = cluster.closeLater(
            BelayReader.connect(new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()).node(BETA)));
        awaitStale(reader, false);

        alpha.crash();
        await(1, "follower +OWNER_SILENT .*never takes over automatically", () -> status(BETA));
        assertEquals(MarketFollower.UNKNOWN, returned.market(BTC).followers().get(0).lag());
        awaitStale(reader, true);
    }

    @Test
    void shouldShowTheSiteOfARemoteFollowerAndANodeOfTheLastRelease() throws IOException
    {
        final String released = Release.FOURTH.classPath();
        cluster.with("belay.node.gamma.site", "west");
        cluster.start(GAMMA);
        final RunningNode alpha = cluster.start(ALPHA);
        final Path file = cluster.file(BETA);
        Files.write(file, Files.readAllLines(file).stream().filter((line) -> !line.matches(".*(followers|w\\.min|site)=.*"))
            .toList());
        cluster.closeLater(Child.belayOn(released, "node", file.toString())).awaitLine("READY");
        alpha.awaitOwner(BTC, 2);

        await(1, "\nbeta +- +" + BTC + " +NOT_CONFIGURED .*\ngamma +west +" + BTC + " +FOLLOWING.*may ignore w.min",
            () -> status(ALPHA));
        await(1, "node beta lacks this market.*site west: gamma.*LIVE +0 +stops\n", this::clusterStatus);
        assertEquals(List.of(false, true), alpha.market(BTC).followers().stream().map(MarketFollower::isRemote).toList());
        final String doctor = belay("doctor", cluster.file(ALPHA), "--probe", "0", "--format", "json").out();
        assertTrue(doctor.contains("no local follower") && doctor.contains("NOT_CONFIGURED"), doctor);
        try (Child tool = Child.belayOn(released, "status", cluster.directoryOf(GAMMA).toString()))
        {
            assertEquals(0, tool.awaitExit(), tool::output);
            assertTrue(Pattern.compile(BTC + " +- +FOLLOWING").matcher(tool.output()).find(), tool::output);
        }
    }

    @Test
    void shouldShowAFollowerThatItsOwnerDoesNotList()
    {
        cluster.start(GAMMA);
        cluster.start(BETA, "belay.market.followers", "none", "belay.market.w.min", "1");
        cluster.start(ALPHA, "belay.market.followers", "none");

        await(1, "follower +WAITING .*does not list this follower", () -> status(GAMMA));
        assertEquals(List.of(), Readiness.problems(sample(GAMMA).get(0)), "it must not block the restart that adds the setting");
        await(1, "follower gamma receives no entries.*node\\s+beta\\s+lacks\\s+w.min=2", this::clusterStatus);
    }

    @Test
    void shouldShowAFollowerWithTheJournalOfAnotherCluster()
    {
        final RunningNode gamma = cluster.start(GAMMA);
        final List<RunningNode> other = Stream.of(ALPHA, BETA)
            .map((node) -> cluster.start(node, "belay.dir", directory.resolve("other-" + node).toString())).toList();
        Await.until("gamma has entries", () -> gamma.market(BTC).position() > 0);
        other.forEach(RunningNode::crash);
        gamma.close();
        cluster.start(BETA);
        cluster.start(ALPHA).awaitOwner(BTC, 2);
        cluster.start(GAMMA);

        await(1, "\ngamma +" + BTC + " +FOREIGN +0 +\\? +\\? .*the journal of another cluster", () -> status(ALPHA));
        await(1, "follower +FOREIGN ", () -> status(GAMMA));
    }

    @Test
    void shouldShowAFollowerThatIsTheOwnerInAnotherCluster()
    {
        final RunningNode other = cluster.start(GAMMA, "belay.market.owner", GAMMA, "belay.market.followers", ALPHA);
        final RunningNode otherStandby = cluster.start(BETA, "belay.market.owner", GAMMA, "belay.market.followers", ALPHA,
            "belay.dir", directory.resolve("other").toString());
        other.awaitOwner(BTC, 2);
        other.crash();
        otherStandby.crash();
        cluster.start(BETA);
        cluster.start(ALPHA).awaitOwner(BTC, 2);
        cluster.start(GAMMA);

        await(1, "\ngamma +" + BTC + " +FOREIGN ", () -> status(ALPHA));
        await(1, "alpha and gamma both own it.*2 OWNERS", this::clusterStatus);
    }

    private static void awaitStale(final BelayReader reader, final boolean isStale)
    {
        Await.until("the reader's staleness is " + isStale, () ->
        {
            reader.poll((frame) -> { }, 10);

            return isStale == reader.isLocalNodeStale();
        });
    }

    private static String await(final int status, final String pattern, final Supplier<CommandRun> command)
    {
        final Pattern expected = Pattern.compile(pattern, Pattern.DOTALL);
        final AtomicReference<CommandRun> last = new AtomicReference<>();
        Await.until(pattern + ", and the exit status " + status, () ->
        {
            last.set(command.get());

            return status == last.get().code() && expected.matcher(last.get().out()).find();
        }, last::get);

        return last.get().out();
    }

    private CommandRun status(final String node)
    {
        return belay("status", cluster.directoryOf(node));
    }

    private CommandRun clusterStatus()
    {
        return belay("cluster", "status", "--config", cluster.file(ALPHA));
    }

    private CommandRun events(final String node)
    {
        return belay("events", cluster.directoryOf(node));
    }

    private List<MonitoredNodes.NodeSample> sample(final String node)
    {
        return new MonitoredNodes(List.of(cluster.directoryOf(node)), null).sample();
    }

    private String metrics(final String node)
    {
        final Settings none = new Settings();
        try (MonitoredStores stores = new MonitoredStores(none, Loggers.to((warning) -> { })))
        {
            return Metrics.of(sample(node), new ExpectedResources(none), new CoordinatorMetrics(List.of(), none),
                stores.sample(List.of()), new RedisMetrics(null, null), false);
        }
    }

    /** Returns the follower metrics that the rules, the panels and the manual name. */
    private static List<String> namedMetrics() throws IOException
    {
        return METRIC.matcher(MetricsTest.monitoringTexts()).results().map(MatchResult::group).distinct().toList();
    }
}
