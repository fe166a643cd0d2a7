package io.belay.system;

import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.fanout.BelayReader;
import io.belay.files.cold.RecoveryPoint;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.system.Programs.MONITORING;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs {@code belay metrics} and {@code belay dashboard} as processes, and queries them as Prometheus and a browser do. */
@Tag("slow")
class MetricsTest
{
    private static final String BTC = "BTC-USD";
    private static final String READER = "<img src=x onerror=\"document.title='run'\">\\</script>";
    private static final long STORED_MS = 1_700_000_000_000L;

    @TempDir
    Path directory;
    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private Cluster cluster;
    private RunningNode alpha;
    private BackupReporter backups;

    @AfterEach
    void end()
    {
        CloseHelper.closeAll(closeables);
    }

    /** Starts a pair with ten appends, a backup of them, and a reader that has read none. */
    private void startPair(final Cluster configured)
    {
        cluster = configured.with("belay.market.failover.after", "300ms");
        closeables.push(cluster);
        alpha = cluster.start(ALPHA);
        cluster.start(BETA).awaitState(BTC, "FOLLOWING");
        alpha.awaitOwner(BTC, 2);
        closeables.push(BelayReader.connect(
            new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()).node(ALPHA).name(READER).markets(BTC)));
        final Market market = cluster.connect(ALPHA).market(BTC);
        IntStream.range(0, 10).forEach((i) -> assertTrue(market.appendAndAwait(new UnsafeBuffer(new byte[8]), 0, 8).isDurable()));
        backups = new BackupReporter(alpha.directory());
        closeables.push(backups);
        backups.report(Map.of(BTC, new RecoveryPoint(RecoveryPoint.State.OK, 10, STORED_MS, 0, "")));
    }

    private URI serve(final String command, final String... more)
    {
        final Child child = Child.belay(
            Stream.concat(Stream.of(command, "--listen", "127.0.0.1:0"), Stream.of(more)).toArray(String[]::new));
        closeables.push(child);

        return URI.create(child.awaitLine("READY").output().replaceFirst("(?s).*url=(\\S+).*", "$1"));
    }

    private HttpResponse<String> get(final URI uri, final String accepted)
    {
        return http
            .sendAsync(HttpRequest.newBuilder(uri).header("Accept", accepted).build(), HttpResponse.BodyHandlers.ofString())
            .join();
    }

    private String awaitLines(final URI uri, final String... lines)
    {
        Await.until(List.of(lines).toString(), () -> get(uri, "*/*").body().lines().toList().containsAll(List.of(lines)),
            () -> get(uri, "*/*").body());

        return get(uri, "*/*").body();
    }

    private String run(final String input, final String... command) throws IOException, InterruptedException
    {
        final Path output = directory.resolve("output");
        final Process process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile())
            .redirectInput(Files.writeString(directory.resolve("input"), input).toFile()).start();
        closeables.push(process::destroyForcibly);
        assertTrue(process.waitFor(100, TimeUnit.SECONDS), "it has not ended");
        assertEquals(0, process.exitValue(), Files.readString(output));

        return Files.readString(output);
    }

    @Test
    void shouldRejectInvalidOptionsAndHttpRequests() throws IOException
    {
        assertEquals(2, CommandRun.of("metrics", "--listen", "9464").code());
        final CommandRun other =
            CommandRun.of("dashboard", "--from", Files.writeString(directory.resolve("a"), "a,b").toString());
        assertEquals(2, other.code());
        assertTrue(other.err().contains("contains no status"), other::err);

        final URI uri = serve("metrics", "--aeron-dir", directory.toString());
        assertEquals(503, get(uri.resolve("/healthz"), "*/*").statusCode());
        assertEquals(404, get(uri.resolve("/other"), "*/*").statusCode());
        assertEquals(6, CommandRun.of("metrics", "--listen", uri.getAuthority()).code());
        try (Socket socket = new Socket(uri.getHost(), uri.getPort()))
        {
            socket.getOutputStream().write("GET /metrics HTTP/1.0\r\nHost: other.example\r\n\r\n".getBytes(UTF_8));
            assertTrue(new String(socket.getInputStream().readAllBytes(), UTF_8).startsWith("HTTP/1.1 403"));
        }
    }

    @Test
    void shouldServeAllMetricsUsedByRulesAndPanelsAndReportNodeDeath() throws IOException, InterruptedException
    {
        // Beta owns the markets of the store and the state machine, so that alpha acknowledges only the ten appends.
        startPair(Cluster.withDriver(directory).withStore(Cluster.STORE)
            .with("belay.markets", BTC + ",limits,spare,ORDERS,OLD").with("belay.kv.limits.markets", "limits,spare")
            .with("belay.market.ORDERS.owner", BETA).with("belay.market.ORDERS.standby", ALPHA)
            .with("belay.market.spare.owner", BETA).with("belay.market.spare.standby", ALPHA)
            .with("belay.market.limits.owner", BETA).with("belay.market.limits.standby", ALPHA));
        try (BelayClient client = cluster.connect(ALPHA))
        {
            assertTrue(client.operator().closeMarkets(List.of("OLD"), Cluster.TIMEOUT_NS).isDone());
            assertTrue(client.operator().deleteMarkets(List.of("OLD"), true, Cluster.TIMEOUT_NS).isDone());
        }
        cluster.stores().serve(BETA);
        closeables.push(CountingMachine.startPrimary(CountingMachine.at(cluster, BETA)));
        final Child redis =
            Child.belay("redis", "--listen", "0", "--aeron-dir", cluster.aeronDirectory(), "--store", Cluster.STORE);
        closeables.push(redis);
        final String redisAddress = redis.awaitLine("READY").output().replaceFirst("(?s).*address=(\\S+).*", "$1");
        backups.report(Map.of(BTC, new RecoveryPoint(RecoveryPoint.State.OK, 9, STORED_MS, STORED_MS, READER + "\n403")));
        final URI uri = serve("metrics", "--aeron-dir", cluster.aeronDirectory(), "--coordinator", directory + "/c1",
            "-Dbelay.node.beta.id=2", "-Dbelay.markets=" + cluster.get("belay.markets"), "-Dbelay.files.cold=" + directory);
        cluster.withCoordinators(1).coordinators().start("c1");
        final String reader = "{node=\"alpha\",reader=\"" + READER.replace("\\", "\\\\").replace("\"", "\\\"") + "\"} ";
        final String text = awaitLines(uri, "belay_node_up{node=\"beta\"} 1", "belay_acks_total{node=\"alpha\"} 10",
            "belay_ack_duration_seconds_bucket{node=\"alpha\",le=\"8.589934592\"} 10",
            "belay_market_committed_txid{node=\"beta\",market=\"BTC-USD\"} 10", "belay_reader_lag_entries" + reader + "10",
            "belay_kv_owner{node=\"beta\",store=\"limits\",shard=\"limits\"} 1", "belay_kv_shards{store=\"limits\"} 1",
            "belay_kv_absent{node=\"beta\",store=\"limits\",shard=\"spare\"} 1",
            "belay_redis_up{address=\"" + redisAddress + "\"} 1", "belay_service_up{node=\"beta\",name=\"files\"} 0");
        assertTrue(text.contains("belay_ack_duration_seconds_bucket{node=\"alpha\",le=\"0.000032768\"} 0\n"), text);
        assertFalse(text.contains("belay_sync_duration_seconds_sum{node=\"alpha\"} 0\n"), text);
        assertTrue(text.contains("belay_market_backup_info{node=\"alpha\",market=\"BTC-USD\",state=\"OLD\"} 1\n"), text);
        assertEquals(200, get(uri.resolve("/readyz"), "*/*").statusCode(), "a backup takes no node out of service");

        final HttpResponse<String> open = get(uri, "application/openmetrics-text;version=1.0.0,text/plain;q=0.5");
        assertTrue(open.headers().firstValue("Content-Type").orElseThrow().startsWith("application/openmetrics-text"));
        assertTrue(open.body().contains("# TYPE belay_acks counter\n") && open.body().endsWith("\n# EOF\n"), open::body);

        final List<String> named = Pattern.compile("belay_[a-z][a-z0-9_]*").matcher(monitoringTexts()).results()
            .map(MatchResult::group).filter(FollowerStatusTest.METRIC.asPredicate().negate()).distinct().toList();
        assertTrue(named.size() > 25, named::toString);
        assertEquals(List.of(), named.stream().filter((name) -> !text.contains('\n' + name + '{')).toList());

        alpha.crash();
        final String after = awaitLines(uri, "belay_node_up{node=\"alpha\"} 0", "belay_failovers_total{node=\"beta\"} 1",
            "belay_market_short_of_disks{node=\"beta\",market=\"BTC-USD\"} 1");
        assertFalse(after.contains("belay_acks_total{node=\"alpha\"}"), after);
        assertEquals(503, get(uri.resolve("/healthz"), "*/*").statusCode());

        Programs.assumeInstalled("promtool");
        run(text, "promtool", "check", "metrics");
        run(after, "promtool", "check", "metrics");
    }

    /** Returns all text that names metrics: the rules, the panels and the manual. */
    static String monitoringTexts() throws IOException
    {
        return Files.readString(MONITORING.resolve("belay-alerts.yml")) +
            Files.readString(MONITORING.resolve("belay-grafana.json")) + monitoringPages();
    }

    /** Returns the text of the manual's pages about monitoring, including all runbooks. */
    private static String monitoringPages() throws IOException
    {
        final Path manual = Path.of("../../engine/docs");
        final List<Path> pages = new ArrayList<>(
            Stream.of("guides/monitoring.md", "reference/monitoring.md", "reference/alerts.md", "reference/status.md")
                .map(manual::resolve).toList());
        try (Stream<Path> runbooks = Files.list(manual.resolve("runbooks")))
        {
            runbooks.forEach(pages::add);
        }

        final StringBuilder text = new StringBuilder();
        for (final Path page : pages)
        {
            text.append(Files.readString(page));
        }

        return text.toString();
    }

    /** Returns the DOM after the page's script has run, without the script elements. */
    private String shownBy(final URI page) throws IOException, InterruptedException
    {
        return run("", Chromium.command(page, directory)).replaceAll("(?s)<script.*?</script>", "");
    }

    @Test
    void shouldShowAFollowerAndAClosedMarketInABrowser() throws IOException, InterruptedException
    {
        Programs.assumeInstalled("chromium");
        cluster = Cluster.withDriver(directory).withGamma().with("belay.market.followers", Cluster.GAMMA);
        closeables.push(cluster);
        cluster.start(Cluster.GAMMA);
        cluster.startNodes();
        cluster.market(BTC).append(ALPHA, 7, 8);
        assertTrue(cluster.connect(ALPHA).operator().closeMarkets(List.of(BTC), Cluster.TIMEOUT_NS).isDone());
        final Supplier<String> status =
            () -> CommandRun.of("status", cluster.directoryOf(ALPHA).toString(), "--format", "json").out();
        Await.until("the owner shows that the follower is current",
            () -> Pattern.compile("(?s)\"followers\".*\"txid\": ?7\\b").matcher(status.get()).find(), status::get);

        final Path file = Files.writeString(directory.resolve("status.json"), status.get());
        final Path page = directory.resolve("page.html");
        assertEquals(0, CommandRun.of("dashboard", "--from", file.toString(), "--out", page.toString()).code());
        final String shown = shownBy(page.toUri());

        assertTrue(shown.contains(">CLOSED"), shown);
        assertTrue(shown.contains("<section id=\"followers\">"), shown);
        final String followers = shown.substring(shown.indexOf("<section id=\"followers\">")).split("</section>", 2)[0];
        assertTrue(followers.contains(">gamma<") && followers.contains(">7<"), followers);
    }

    @Test
    void shouldShowNamesAsTextInABrowserLiveAndSaved() throws IOException, InterruptedException
    {
        Programs.assumeInstalled("chromium");
        startPair(Cluster.withDriver(directory));
        final String asText = READER.replace("<", "&lt;").replace(">", "&gt;");

        final String live = shownBy(serve("dashboard", "--config", cluster.file(ALPHA).toString()));
        for (final String part : List.of("<title>Belay: WELL</title>", ">LIVE, W=2<", ">stops if beta<", ">beta<", asText,
            "BTC-USD: owned by this node", ">OK<", ">2023-11-14 22:13:20<"))
        {
            assertTrue(live.contains(part), () -> part + " in\n" + live);
        }

        backups.report(Map.of(BTC, new RecoveryPoint(RecoveryPoint.State.BROKEN, 0, 0, 0, "lost " + READER)));
        final Path status = Files.writeString(directory.resolve("status.json"),
            CommandRun.of("status", alpha.directory().toString(), "--format", "json").out(), StandardCharsets.UTF_16);
        end();
        closeables.clear();
        final Path page = directory.resolve("page.html");
        assertEquals(0, CommandRun.of("dashboard", "--from", status.toString(), "--out", page.toString()).code());
        final String saved = shownBy(page.toUri());
        assertTrue(saved.contains(">LIVE, W=2<") && saved.contains(asText), saved);
        for (final String part : List.of("Belay: AT RISK<", "<section id=\"backups\">", ">BROKEN<", "lost " + asText))
        {
            assertTrue(saved.contains(part), () -> part + " in\n" + saved);
        }

        assertFalse((live + saved).contains("<img"));
    }
}
