package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.aeron.Aeron;
import io.aeron.exceptions.AeronException;
import io.belay.cli.watch.CoordinatorMetrics;
import io.belay.cli.watch.ExpectedResources;
import io.belay.cli.watch.Metrics;
import io.belay.cli.watch.MonitoredNodes;
import io.belay.cli.watch.MonitoredStores;
import io.belay.cli.watch.RedisMetrics;
import io.belay.coordination.server.Coordinator;
import io.belay.fanout.BelayReader;
import io.belay.fixture.Cluster;
import io.belay.node.RunningNode;
import io.belay.node.Settings;
import io.belay.transport.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the exporter reports of things that are absent, and of drivers and coordinators. */
class ExporterTest
{
    private static final String RISK = "belay_expected_reader{reader=\"risk\"} 1";

    @TempDir
    Path directory;

    private static List<String> scrape(final String prefix, final String... args)
    {
        final CommandRun run =
            CommandRun.of(Stream.concat(Stream.of("metrics", "--once"), Stream.of(args)).toArray(String[]::new));
        assertEquals(0, run.code(), run::toString);

        return run.out().lines().filter((line) -> line.startsWith(prefix)).toList();
    }

    private static BelayReader.Context reader(final Cluster cluster)
    {
        return new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()).node(ALPHA);
    }

    @Test
    void shouldExportWhatIsConfiguredWhenItFindsNoNode()
    {
        final Path file = Cluster.withoutDriver(directory).with("belay.readers.expected", "risk, drop copy").file(ALPHA);

        assertEquals(List.of("belay_expected_node{node=\"alpha\"} 1", "belay_expected_node{node=\"beta\"} 1",
            "belay_expected_market{market=\"BTC-USD\"} 1", "belay_expected_reader{reader=\"drop copy\"} 1", RISK),
            scrape("belay_expected", "--config", file.toString(), "--aeron-dir", directory.toString()));
    }

    @Test
    void shouldExpectANamedReaderAcrossADriverRestartUntilItIsForgotten() throws IOException
    {
        try (Cluster cluster = Cluster.withDriver(directory).with("belay.readers.expected", "audit"))
        {
            final Settings none = Settings.of(new Properties());
            final ExpectedResources expected = new ExpectedResources(none);
            final MonitoredNodes nodes = new MonitoredNodes(List.of(cluster.directoryOf(ALPHA)), null);
            final Supplier<List<String>> readers = () ->
                Metrics.of(nodes.sample(), expected, new CoordinatorMetrics(List.of(), none), MonitoredStores.Sample.NONE,
                    new RedisMetrics(null, null), false)
                .lines().filter((line) -> line.startsWith("belay_expected_reader")).toList();
            final RunningNode alpha = cluster.start(ALPHA);
            BelayReader.connect(reader(cluster).name("risk")).close();
            try (BelayReader unnamed = BelayReader.connect(reader(cluster)))
            {
                Await.until("both readers are seen", () -> unnamed.isOpen() && 2 == alpha.status().readers().size());
                Await.until("risk alone is expected", () -> List.of(RISK).equals(readers.get()), readers::get);
            }

            alpha.close();
            cluster.machine().restartDriver();
            final RunningNode again = cluster.start(ALPHA);
            Await.until("the node is alive", () -> again.status().alive());
            for (int i = 0; i < 3; i++)
            {
                assertEquals(List.of(RISK), readers.get());
            }

            BelayReader.connect(reader(cluster).name("risk")).close();
            assertEquals(List.of(RISK), readers.get());
            assertEquals(0, CommandRun.of("readers", "forget", "risk", "--aeron-dir", cluster.aeronDirectory()).code());
            assertEquals(List.of(RISK), readers.get(), "one scrape may coincide with a stopping driver");
            assertEquals(List.of(), readers.get());
        }
    }

    @Test
    void shouldExportTheVersionThePeersAndTheDriversOfARunningNode()
    {
        try (Cluster cluster = Cluster.withDriver(directory).with("belay.driver.profile", "frugal"))
        {
            final RunningNode alpha = cluster.start(ALPHA);
            cluster.start(BETA);
            alpha.awaitOwner("BTC-USD", 2);
            final String node = alpha.directory().toString();
            final String version = CommandRun.of("--version").out().strip().replace("belay ", "");

            assertEquals(List.of("belay_node_info{node=\"alpha\",version=\"" + version + "\"} 1"),
                scrape("belay_node_info", node));
            assertTrue(scrape("belay_expected_node", node).contains("belay_expected_node{node=\"beta\"} 1"));
            assertEquals(List.of("belay_link_encryption_required{node=\"alpha\"} 0"), scrape("belay_link_encryption", node));
            assertEquals(List.of("belay_shared_memory_size_bytes{node=\"alpha\"} " +
                new File(cluster.aeronDirectory()).getTotalSpace()), scrape("belay_shared_memory_size", node));

            try (Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(cluster.aeronDirectory())))
            {
                assertThrows(AeronException.class, () -> aeron.addPublication("aeron:udp?mtu=1", 1));
            }

            Await.until("the shared driver has counted the error", () -> List.of(
                "belay_driver_errors_total{node=\"alpha\",driver=\"shared\"} 1",
                "belay_driver_errors_total{node=\"alpha\",driver=\"private\"} 0").equals(scrape("belay_driver_errors", node)),
                () -> scrape("belay_driver", node));
        }
    }

    @Test
    void shouldExportAStandaloneCoordinatorBeforeWhileAndAfterItRuns()
    {
        final Path home = directory.resolve("state");
        final Supplier<List<String>> state = () -> scrape("belay_coordinator_", "--coordinator", home.toString(),
            "--aeron-dir", directory.toString()).stream().filter((line) -> !line.contains("start_time")).toList();
        assertEquals(List.of("belay_coordinator_up{coordinator=\"state\"} 0"), state.get());

        final Coordinator member = Cluster.withoutDriver(directory).withCoordinators(1).coordinators().start("c1", home);
        try (member)
        {
            Await.until("it is the leader", () -> Stream.of("up", "active", "leader")
                .map((name) -> "belay_coordinator_" + name + "{coordinator=\"c1\"} 1").toList().equals(state.get()), state::get);
        }

        assertEquals(List.of("belay_coordinator_up{coordinator=\"c1\"} 0"), state.get());
    }
}
