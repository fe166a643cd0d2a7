package io.belay.system;

import io.belay.cli.watch.CoordinatorMetrics;
import io.belay.cli.watch.ExpectedResources;
import io.belay.cli.watch.Metrics;
import io.belay.cli.watch.MonitoredNodes;
import io.belay.cli.watch.MonitoredStores;
import io.belay.cli.watch.RedisMetrics;
import io.belay.cli.watch.RedisStatusFile;
import io.belay.fanout.BelayReader;
import io.belay.files.FilesDirectory;
import io.belay.files.cold.RecoveryPoint;
import io.belay.files.pull.AnnouncementLog;
import io.belay.files.pull.DownloadCounter;
import io.belay.fixture.Cluster;
import io.belay.journal.internal.markets.MarketListFile;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.node.RunningNode;
import io.belay.node.Settings;
import io.belay.support.internal.log.Loggers;
import io.belay.support.lock.LivenessLocks;
import io.belay.transport.Await;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks the manual's table of metrics against the exporter's output. With {@code -Dbelay.golden.write=true}, rewrites the table.
 * Label names appear only in samples, so the test sets up a cluster in which every metric has one.
 */
class MetricsPageTest
{
    private static final Path PAGE = Path.of("../../engine/docs/reference/metrics.md");
    private static final Path EXPORTER_SOURCES = Path.of("../../engine/cli/src/main/java/io/belay/cli/watch");
    private static final String MARKER =
        "<!-- The rest of this page is generated. Do not edit it; run MetricsPageTest with -Dbelay.golden.write=true. -->\n\n";
    private static final Pattern FAMILY = Pattern.compile("# HELP (\\S+) (.*)\n# TYPE \\1 (\\w+)\n((?:[^#\n].*\n)*+)");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"(?:[^\"\\\\]++|\\\\.)*+\"");
    private static final Pattern NAME_LITERAL = Pattern.compile("\"(belay_\\w+)\"");
    private static final String BTC = "BTC-USD";

    @TempDir
    private Path directory;
    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    /** The metrics of all scrapes so far, by name. */
    private final Map<String, Family> families = new TreeMap<>();
    private final MonitoredStores stores = new MonitoredStores(new Settings(), Loggers.to((warning) -> { }));

    private record Family(String type, String help, Set<String> labels)
    {
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(closeables);
    }

    @Test
    void shouldListEachMetricThatTheExporterWrites() throws IOException
    {
        final Cluster cluster = Cluster.withDriver(directory).withStore(Cluster.STORE)
            .with("belay.markets", BTC + ",limits,spare," + CountingMachine.MARKET)
            .with("belay.kv.limits.markets", "limits,spare").withGamma().with("belay.market.spare.followers", Cluster.GAMMA);
        closeables.push(cluster);
        new MarketListFile(directory) // The exporter takes this for the directory of a stopped node.
            .append(List.of(MarketRecord.advanced(MarketId.of("expired"), "", MarketRecord.State.DELETED, 0)));
        final RunningNode owner = cluster.start(ALPHA);
        final RunningNode standby = cluster.start(BETA);
        cluster.start(Cluster.GAMMA);
        owner.awaitOwner(BTC, 2);
        cluster.withCoordinators(1).coordinators().start("c1");
        closeables.push(
            BelayReader.connect(new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()).node(ALPHA).name("risk")));
        cluster.stores().serve(ALPHA);
        closeables.push(stores);
        closeables.push(CountingMachine.startPrimary(CountingMachine.at(cluster, ALPHA)));
        reportOldBackup(owner.directory());
        imitateDownloader(owner.directory().resolve("files"));
        imitateRedisGateway(Path.of(cluster.aeronDirectory()));

        awaitSamples(owner.directory(), Set.of("belay_error_last_time_seconds"));
        standby.crash(); // The owner logs an error.
        awaitSamples(owner.directory(), Set.of());

        assertEquals(List.of(), namesOnlyInTheSources(), "the cluster of this test must make the exporter write these metrics");
        final String text = Files.readString(PAGE);
        assertTrue(text.contains(MARKER), PAGE + " lacks the line " + MARKER);
        final int begin = text.indexOf(MARKER) + MARKER.length();
        if (Boolean.getBoolean("belay.golden.write"))
        {
            Files.writeString(PAGE, text.substring(0, begin) + table());
        }
        else
        {
            assertIterableEquals(table().lines().toList(), text.substring(begin).lines().toList(),
                PAGE + " is out of date; run this test with -Dbelay.golden.write=true");
        }
    }

    private void reportOldBackup(final Path node)
    {
        final long storedMs = 1_700_000_000_000L;
        final BackupReporter backups = new BackupReporter(node);
        closeables.push(backups);
        backups.report(Map.of(BTC, new RecoveryPoint(RecoveryPoint.State.OK, 1, storedMs, storedMs, "")));
    }

    /** Creates the files from which the exporter reads the state of {@code belay files run}. */
    private void imitateDownloader(final Path files) throws IOException
    {
        final Path log = AnnouncementLog.fileIn(files);
        Files.createDirectories(log.getParent());
        Files.createFile(log);
        closeables.push(new LivenessLocks().tryLock(log.resolveSibling("lock")));
        Files.write(log.resolveSibling("state"), Stream.concat(
            Stream.of(FilesDirectory.CAUGHT_UP, FilesDirectory.COMPLETE, FilesDirectory.QUEUE_DEPTH),
            Stream.of(DownloadCounter.values()).map(DownloadCounter::key)).map((key) -> key + "=0").toList());
    }

    private void imitateRedisGateway(final Path driver) throws IOException
    {
        final RedisStatusFile status = new RedisStatusFile(driver, new InetSocketAddress(0), true);
        closeables.push(status);
        status.write(System.currentTimeMillis(), (statistic) -> 0);
        scrape(directory.resolve(ALPHA)); // The status soon becomes too old.
    }

    /** Scrapes until every metric has had a sample, apart from the given ones. */
    private void awaitSamples(final Path node, final Set<String> exceptions)
    {
        Await.until("a sample of each metric", () ->
        {
            scrape(node);

            return exceptions.containsAll(withoutSample());
        }, () -> "no sample of " + withoutSample());
    }

    private void scrape(final Path node)
    {
        final Settings settings =
            new Settings().with("belay.node.alpha.id", "1", "test").with("belay.kv.limits.markets", "limits", "test")
                .with("belay.markets", "expired", "test");
        final List<MonitoredNodes.NodeSample> nodes = new MonitoredNodes(List.of(node, directory), null).sample();
        final String text = Metrics.of(nodes, new ExpectedResources(settings),
            new CoordinatorMetrics(List.of(directory.resolve("c1")), settings), stores.sample(nodes),
            new RedisMetrics(null, null), false);
        FAMILY.matcher(text).results().forEach((found) ->
        {
            final Family family = families.computeIfAbsent(
                found.group(1), (name) -> new Family(found.group(3), found.group(2), new LinkedHashSet<>()));
            LABEL.matcher(found.group(4)).results().forEach((label) -> family.labels().add(label.group(1)));
        });
    }

    private List<String> withoutSample()
    {
        return families.keySet().stream().filter((name) -> families.get(name).labels().isEmpty()).toList();
    }

    /** Returns the names and name prefixes in the exporter's code that no scrape has shown, because their component is absent. */
    private List<String> namesOnlyInTheSources() throws IOException
    {
        final List<String> names = new ArrayList<>();
        try (Stream<Path> sources = Files.list(EXPORTER_SOURCES))
        {
            for (final Path source : sources.toList())
            {
                NAME_LITERAL.matcher(Files.readString(source)).results().forEach((name) -> names.add(name.group(1)));
            }
        }

        return names.stream()
            .filter((name) -> families.keySet().stream().noneMatch((family) -> family.startsWith(name)))
            .toList();
    }

    private String table()
    {
        final StringBuilder table = new StringBuilder("## All metrics\n\n| Metric | Type | Labels | Help |\n|---|---|---|---|\n");
        families.forEach((name, family) -> table.append("| `" + name + "` | " + family.type() + " | " +
            family.labels().stream().collect(Collectors.joining("`, `", "`", "`")) + " | " + family.help().replace("|", "\\|") +
            " |\n"));

        return table.toString();
    }
}
