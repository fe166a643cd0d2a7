package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.StoreCalls.bytes;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.belay.cli.watch.CoordinatorMetrics;
import io.belay.cli.watch.ExpectedResources;
import io.belay.cli.watch.Metrics;
import io.belay.cli.watch.MonitoredNodes;
import io.belay.cli.watch.MonitoredStores;
import io.belay.cli.watch.RedisMetrics;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.Commands;
import io.belay.fixture.StoreCalls;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Result;
import io.belay.kv.ShardPlan;
import io.belay.kv.StoreException;
import io.belay.kv.UnusualClients;
import io.belay.kv.wire.StoreStreams;
import io.belay.node.Settings;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What the exporter, the dashboard and {@code belay kv status} report about a key-value store. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class KvMonitoringTest
{
    private static final int LARGE_BYTES = 500_000;
    /** Prometheus's default. */
    private static final long SCRAPE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    @TempDir
    private Path directory;
    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Settings none = Settings.of(new Properties());
    /** The stores of an exporter that runs without a configuration. */
    private final MonitoredStores stores = new MonitoredStores(none, Loggers.to(warnings::add));
    private Cluster cluster;

    @AfterEach
    void close()
    {
        stores.close();
        CloseHelper.closeAll(closeables);
    }

    private Cluster newCluster(final String... names)
    {
        cluster = Cluster.withDriver(directory).withStores(names);
        closeables.push(cluster);

        return cluster;
    }

    private String scrape()
    {
        final long startNs = System.nanoTime();
        final List<MonitoredNodes.NodeSample> nodes =
            new MonitoredNodes(Stream.of(ALPHA, BETA).map(cluster::directoryOf).toList(), null).sample();
        final String text =
            Metrics.of(nodes, new ExpectedResources(none), new CoordinatorMetrics(List.of(), none), stores.sample(nodes),
                new RedisMetrics(null, null), false);
        assertTrue(System.nanoTime() - startNs < SCRAPE_TIMEOUT_NS, "the scrape took too long");

        return text;
    }

    private static String series(final String name, final String node, final String rest)
    {
        return "belay_kv_" + name + "{node=\"" + node + "\",store=\"" + STORE + '"' + rest;
    }

    private static String ofShard(final String name, final String node, final String shard, final long value)
    {
        return series(name, node, ",shard=\"" + shard + "\"} " + value);
    }

    private static String ofStore(final String name, final long value)
    {
        return "belay_kv_" + name + "{store=\"" + STORE + "\"} " + value;
    }

    private static List<String> linesWith(final String text, final String part)
    {
        return text.lines().filter((line) -> !line.startsWith("#") && line.contains(part)).toList();
    }

    private static String sample(final String name, final String node, final long value)
    {
        return series(name, node, "} " + value);
    }

    private static List<String> samplesOf(final String text, final String node)
    {
        return text.lines().filter((line) -> line.startsWith("belay_kv_") && line.contains("{node=\"" + node + '"')).toList();
    }

    private static List<String> flagsOnly(final String node, final int up)
    {
        return List.of(sample("up", node, up), sample("ready", node, 0), sample("healthy", node, 0), sample("owner", node, 0));
    }

    private static double valueOf(final String text, final String name, final String node)
    {
        final String start = series(name, node, "} ");

        return Double.parseDouble(text.lines().filter((line) -> line.startsWith(start)).findFirst().orElseThrow()
            .substring(start.length()));
    }

    private String awaitScrape(final String what, final Predicate<String> condition)
    {
        final AtomicReference<String> text = new AtomicReference<>();
        Await.until(what, () ->
        {
            text.set(scrape());

            return condition.test(text.get());
        }, () -> text.get().lines().filter((line) -> line.startsWith("belay_kv_")).toList() + " " + warnings);

        return text.get();
    }

    private String awaitSamples(final String... samples)
    {
        return awaitScrape(List.of(samples).toString(), (text) -> text.lines().toList().containsAll(List.of(samples)));
    }

    private void awaitDown(final String node)
    {
        awaitScrape(node + " is down", (text) -> flagsOnly(node, 0).equals(samplesOf(text, node)));
    }

    /** Waits until the command has the exit status, and its output contains each regular expression. Returns the output. */
    private String awaitStatus(final int code, final List<String> options, final String... patterns)
    {
        final AtomicReference<CommandRun> run = new AtomicReference<>();
        Await.until(code + " and " + List.of(patterns), () ->
        {
            run.set(Commands.belay(Stream.concat(
                Stream.of("kv", "status", "--store", STORE, "--config", cluster.file(ALPHA)), options.stream()).toArray()));

            return code == run.get().code() &&
                Stream.of(patterns).allMatch((pattern) -> Pattern.compile("(?m)" + pattern).matcher(run.get().out()).find());
        }, run::get);

        return run.get().out();
    }

    private String awaitStatus(final int code, final String... patterns)
    {
        return awaitStatus(code, List.of(), patterns);
    }

    private List<JsonObject> statusJson(final int code)
    {
        return awaitStatus(code, List.of("--json")).lines()
            .map((line) -> JsonParser.parseString(line).getAsJsonObject()).toList();
    }

    private static void conflict(final BelayStore store, final byte[] key)
    {
        assertEquals(Result.CONFLICT, store.commit(new Batch().expect(key, 1).put("unused", "")).result());
    }

    private static void assertFitsATerminal(final String text)
    {
        assertEquals(List.of(),
            text.lines().filter((line) -> line.length() > 80 || line.chars().anyMatch(Character::isISOControl)).toList());
    }

    @Test
    void shouldReportAConfiguredStoreThatHasNeverRunAsDown()
    {
        final Cluster cluster = Cluster.withoutDriver(directory).withStore(STORE);
        final String config = cluster.file(ALPHA).toString();

        assertEquals(flagsOnly(ALPHA, 0), samplesOf(CommandRun.of("metrics", "--once", "--config", config).out(), ALPHA));
        Commands.expect(0, "belay_expected_store{store=\"limits\"} 1",
            Commands.belay("metrics", "--once", "--config", config, "--aeron-dir", directory));

        cluster.with("belay.markets", "limits,spare").with("belay.kv.limits.markets", "limits, spare");
        assertEquals(List.of(ofShard("up", ALPHA, STORE, 0), ofShard("up", ALPHA, "spare", 0)),
            linesWith(CommandRun.of("metrics", "--once", "--config", cluster.file(ALPHA).toString()).out(), "belay_kv_up"));
    }

    @Test
    void shouldCountRequestsWithBoundedAndSafeLabels() throws IOException
    {
        final BelayStore store = newCluster(STORE).startAll().stores().connect(STORE);
        awaitSamples(sample("owner", ALPHA, 1), sample("healthy", BETA, 1), sample("owner", BETA, 0),
            series("refusals_total", ALPHA, ",reason=\"FULL\"} 0"), series("conflicts_total", ALPHA, ",kind=\"range\"} 0"));

        store.put("limit/anna", "100");
        assertEquals("100", store.get("limit/anna").text());
        assertEquals(Result.OUT_OF_BOUNDS, store.add(bytes("limit/anna"), -200, 0, 100).result());
        closeables.push(store.current().pin(Duration.ofMinutes(5)));
        final List<byte[]> keys = List.of(bytes("limit/anna"), bytes("a\"\\\n/"), bytes("\u001b/"), bytes("\\u001b/"),
            new byte[]{ (byte)0xFE, '/' }, new byte[]{ (byte)0xFF, '/' }, bytes("\u0001".repeat(31) + "/"));
        keys.forEach((key) -> conflict(store, key));
        final String status = awaitStatus(0, "^format 4, .* used by live data$", "^history 30m, as configured$",
            "^frames behind the owner +0 +0$", "^pins +1 +1$", "^  refused: OUT_OF_BOUNDS +1 +1$", "^  conflicts at a key +7 +7$",
            "^reads served by lease +\\d+% of \\d+ +-$", "^  \\\\u001b/ +2 +2$", "^  \\\\u0001.*\\.\\.\\. +1 +1$");
        assertFitsATerminal(status);
        assertFalse(status.contains("upgrade"), status);
        assertEquals(1, statusJson(0).get(1).getAsJsonObject("refusals").get("OUT_OF_BOUNDS").getAsLong());

        for (int i = 0; i < 100; i++)
        {
            conflict(store, bytes("user" + i + ":"));
        }

        final String text = awaitSamples(series("conflicts_total", BETA, ",kind=\"key\"} 107"), sample("pins", ALPHA, 1),
            series("prefix_conflicts_total", ALPHA, ",prefix=\"other\"} 43"),
            series("prefix_conflicts_total", ALPHA, ",prefix=\"\uFFFD/\"} 2"), sample("history_seconds", ALPHA, 1800));
        final List<String> prefixes = samplesOf(text, ALPHA).stream().filter((line) -> line.contains(",prefix="))
            .map((line) -> line.substring(0, line.lastIndexOf(' '))).toList();
        assertEquals(63, prefixes.size(), "64 prefixes, of which two pairs look the same, and 'other'");
        assertEquals(63, Set.copyOf(prefixes).size());

        Programs.assumeInstalled("promtool");
        try (Child promtool = Child.start(new ProcessBuilder("sh", "-c", "promtool check metrics <\"$0\"",
            Files.writeString(directory.resolve("metrics.txt"), text).toString()).redirectErrorStream(true)))
        {
            assertEquals(0, promtool.awaitExit(), promtool::output);
        }
    }

    @Test
    void shouldDistinguishAbsentFromDeadShardsAndShowStuckMove() throws IOException
    {
        newCluster().withStore(STORE, "second", "far", "spare");
        Map.of(STORE, ALPHA, "far", BETA).forEach((market, node) -> cluster.with("belay.market." + market + ".owner", node)
            .with("belay.market." + market + ".w", "1").with("belay.market." + market + ".standby", "none"));
        final BelayStore store = cluster.startAll().stores().connect(STORE);
        store.shards().execute(store.shards().planner().split(bytes("k/m"), "second"), (map) -> { });
        awaitSamples(ofShard("healthy", ALPHA, "second", 1), ofShard("healthy", BETA, "second", 1));
        store.commit(new Batch().put("k/a", "1").put("k/z", "1"));
        conflict(store, bytes("k/a"));
        assertEquals(Result.CONFLICT, store.commit(new Batch().put("k/a", "2").expect(bytes("k/z"), 1)).result());

        final String text = awaitSamples(ofShard("owner", ALPHA, STORE, 1), ofShard("absent", BETA, STORE, 1),
            ofShard("absent", ALPHA, "spare", 1), ofShard("absent", BETA, "spare", 1), ofShard("locks", ALPHA, "second", 0),
            ofShard("cross_shard_commits_total", ALPHA, STORE, 1), ofStore("shards", 2), ofStore("shards_changing", 0),
            series("prefix_conflicts_total", ALPHA, ",shard=\"limits\",prefix=\"k/\"} 1"),
            series("prefix_conflicts_total", ALPHA, ",shard=\"second\",prefix=\"k/\"} 1"));
        assertEquals(1, linesWith(text, "node=\"beta\",store=\"limits\",shard=\"limits\"").size(), text);
        assertEquals(2, linesWith(text, "shard=\"spare\"").size(), text);
        assertEquals(2, linesWith(text, "belay_expected_shard").size(), text);

        cluster.stores().stop(BETA);
        final ShardPlan plan = store.shards().planner().split(bytes("t"), "far");
        UnusualClients.requestUnchecked(store, plan);
        final String stuck = awaitSamples(ofStore("shards_changing", 1), ofStore("pending_moves", 1),
            "belay_expected_shard{store=\"limits\",shard=\"far\"} 1", ofShard("healthy", ALPHA, "second", 1));
        assertEquals(16, samplesOf(stuck, BETA).stream().filter((line) -> line.endsWith("} 0")).count(), stuck);
        assertEquals(16, samplesOf(stuck, BETA).size(), "four flags for each market, and none is absent");

        final Path page = directory.resolve("page.html");
        Await.until("the dashboard shows the move", () ->
        {
            Commands.expect(0, "", Commands.belay("dashboard", cluster.directoryOf(ALPHA), "--out", page));
            final String html = assertDoesNotThrow(() -> Files.readString(page));

            return html.contains("\"shard\":\"spare\",\"state\":\"absent\"}") && html.contains("\"movingTo\":\"far\"");
        });

        cluster.stores().stop(ALPHA);
        final String dead = awaitSamples(ofShard("up", ALPHA, "spare", 0), ofShard("up", ALPHA, STORE, 0));
        assertEquals(3, linesWith(dead, "belay_expected_shard").size(), dead);
        assertEquals(List.of(), linesWith(dead, "belay_kv_shards"));
    }

    @Test
    void shouldDistinguishShortenedHistoryFromFullStore() throws IOException
    {
        final BelayStore store = newCluster(STORE).startAll().stores().connect(STORE);
        StoreCalls.awaitEqual(store);
        for (int i = 0; i < 40; i++)
        {
            store.put(bytes("same"), new byte[LARGE_BYTES]);
        }

        assertFitsATerminal(awaitStatus(0, "^alpha +owner .* 3% ", "^history shortened to \\S+ of the configured 30m"));
        final String text = awaitSamples(sample("healthy", ALPHA, 1));
        assertTrue(valueOf(text, "live_bytes", ALPHA) < 0.04 * valueOf(text, "capacity_bytes", ALPHA), text);
        assertTrue(valueOf(text, "used_bytes", ALPHA) > 0.8 * valueOf(text, "capacity_bytes", ALPHA), text);
        assertTrue(valueOf(text, "effective_history_seconds", ALPHA) < valueOf(text, "history_seconds", ALPHA), text);

        assertEquals(Result.FULL, assertThrows(StoreException.class, () ->
        {
            for (int i = 0; i < 40; i++)
            {
                store.put(bytes("key" + i), new byte[LARGE_BYTES]);
            }
        }).result());
        awaitSamples(series("refusals_total", ALPHA, ",reason=\"FULL\"} 1"), sample("ready", ALPHA, 1),
            sample("healthy", ALPHA, 0));
        awaitStatus(1, "^alpha +owner .* 99% ", "^  refused: FULL +1 +1$", "^alpha is 99 % full");

        final Path page = directory.resolve("page.html");
        Commands.expect(0, "", Commands.belay("dashboard", cluster.directoryOf(ALPHA), "--out", page));
        assertTrue(Files.readString(page).contains("\"stores\":[{\"store\":\"limits\",\"node\":\"alpha\","));
    }

    @Test
    void shouldNeitherWriteNorAddClientsAndSurviveRestarts()
    {
        newCluster(STORE).startAll();
        cluster.stores().connect(STORE).put("a", "1");
        final long txid = StoreCalls.awaitEqual(cluster.stores().connect(STORE)).txid();
        cluster.stores().closeClients();
        awaitSamples(sample("clients", ALPHA, 1));
        for (int i = 0; i < 20; i++)
        {
            final String text = awaitSamples(sample("up", ALPHA, 1), sample("up", BETA, 1));
            assertEquals(1, valueOf(text, "clients", ALPHA), text);
            assertEquals((double)txid, valueOf(text, "applied_txid", ALPHA), text);
        }

        awaitSamples(sample("lag_seconds", BETA, 0));
        cluster.stores().stop(ALPHA);
        awaitDown(ALPHA);
        awaitSamples(sample("healthy", BETA, 1));
        final List<JsonObject> json = statusJson(1);
        assertEquals("{\"copy\":\"alpha\",\"state\":\"silent\"}", json.get(0).toString());
        assertFalse(json.get(1).has("lagFrames"), "the lag behind a silent replica is unknown");
        cluster.stores().serve(ALPHA);
        awaitSamples(sample("owner", ALPHA, 1), sample("commands_total", ALPHA, 0), sample("keys", ALPHA, 1));

        List.of(ALPHA, BETA).forEach(cluster.stores()::stop);
        CloseHelper.closeAll(cluster.alpha(), cluster.beta());
        cluster.machine().restartDriver();
        awaitDown(ALPHA);
        cluster.stores().serve(ALPHA);
        awaitSamples(sample("up", ALPHA, 1), sample("ready", ALPHA, 0), sample("up", BETA, 0));
        cluster.startNodes();
        awaitSamples(sample("owner", ALPHA, 1), sample("keys", ALPHA, 1));
    }

    @Test
    void shouldExportNoZerosForAFailedReplicaAndForgetARemovedStore() throws IOException
    {
        newCluster(STORE, "other").startNodes();
        Files.createDirectories(cluster.stores().directoryOf(ALPHA, STORE).getParent());
        Files.createFile(cluster.stores().directoryOf(ALPHA, STORE));
        cluster.stores().serve(ALPHA);
        final List<String> failed =
            Stream.concat(flagsOnly(ALPHA, 1).stream(), Stream.of(sample("newest_format", ALPHA, 5))).toList();
        awaitScrape("only one store has failed", (text) -> text.contains("belay_kv_owner{node=\"alpha\",store=\"other\"} 1") &&
            failed.equals(samplesOf(text, ALPHA).stream().filter((line) -> line.contains(STORE)).toList()));
        assertFalse(awaitStatus(1, "^alpha +waits", "^alpha has failed").contains("format"));

        Files.createFile(StoreStreams.lockFile(Path.of(cluster.aeronDirectory()), "removed", ALPHA));
        assertTrue(scrape().contains("belay_kv_up{node=\"alpha\",store=\"removed\"} 0"));
        assertFalse(Commands.belay("metrics", "--once", "--config", cluster.file(ALPHA)).out().contains("store=\"removed\""));
    }

    @Test
    void shouldReportAReplicaThatHangsOrIsOfTheOldRelease() throws IOException
    {
        newCluster(STORE).startNodes();
        final Child old = Child.belayOn(
            Release.THIRD.classPath(), "kv", "serve", "--config", cluster.file(BETA).toString());
        closeables.push(old);
        cluster.with("belay.kv.limits.format", "3");
        old.awaitLine("READY");
        cluster.stores().serve(ALPHA);
        final String text =
            awaitSamples(sample("healthy", BETA, 1), sample("newest_format", BETA, 3), sample("format", ALPHA, 3));
        assertEquals(valueOf(text, "used_bytes", BETA), valueOf(text, "live_bytes", BETA));
        assertFalse(text.contains(series("commands_total", BETA, "")), "an unknown counter has no sample");
        assertFitsATerminal(awaitStatus(0, "^beta +follows", "'belay kv upgrade'", "^commands +0 +-$"));

        old.signal("STOP");
        awaitDown(BETA);
        awaitSamples(sample("healthy", ALPHA, 1), sample("up", BETA, 0));
        final BelayStore store = cluster.stores().connect(STORE);
        assertTrue(store.upgrade(Set.of(BETA)).isDone());
        old.signal("CONT");

        awaitSamples(sample("format", ALPHA, 4), sample("up", BETA, 1), sample("ready", BETA, 0), sample("healthy", BETA, 0));
        awaitStatus(1, "^beta +waits", "^beta runs a version that does not support format 4", "^format 4, ");
    }

    @Test
    void shouldNotWaitAgainForAReplicaThatHungBeforeTheFirstScrape()
    {
        newCluster(STORE).startNodes();
        final Child replica = cluster.stores().serveInChild(ALPHA).awaitLine("READY");
        replica.signal("STOP");

        final String text = scrape();
        assertEquals(flagsOnly(ALPHA, 0), samplesOf(text, ALPHA));
        assertTrue(text.contains("belay_node_up{node=\"alpha\"} 1"), text);
        final long startNs = System.nanoTime();
        for (int i = 0; i < 5; i++)
        {
            assertEquals(flagsOnly(ALPHA, 0), samplesOf(scrape(), ALPHA));
        }

        assertTrue(System.nanoTime() - startNs < SCRAPE_TIMEOUT_NS, "each scrape has waited for the replica");
        replica.signal("CONT");
        awaitSamples(sample("owner", ALPHA, 1));
    }
}
