package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.system.Programs.MONITORING;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.belay.fanout.BelayReader;
import io.belay.files.cold.RecoveryPoint;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Grafana dashboard's queries and the alert rules on a real Prometheus, while exporters and nodes die. */
@Tag("slow")
class PrometheusTest
{
    private static final String BTC = "BTC-USD";
    private static final String UNKNOWN = "?";

    @TempDir
    Path directory;
    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private String prometheus;

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(closeables);
    }

    private static List<JsonObject> panels(final String type) throws IOException
    {
        return JsonParser.parseString(Files.readString(MONITORING.resolve("belay-grafana.json"))).getAsJsonObject()
            .getAsJsonArray("panels").asList().stream().map(JsonElement::getAsJsonObject)
            .filter((panel) -> "stat".equals(type) == "stat".equals(panel.get("type").getAsString())).toList();
    }

    private static List<String> queries(final String type) throws IOException
    {
        return panels(type).stream().flatMap((panel) -> panel.getAsJsonArray("targets").asList().stream())
            .map((target) -> target.getAsJsonObject().get("expr").getAsString())
            .map((query) -> query.replace("$job", "belay").replace("$__rate_interval", "2s")).toList();
    }

    private <T extends AutoCloseable> T closedLater(final T closeable)
    {
        closeables.push(closeable);

        return closeable;
    }

    private static String addressOf(final Child exporter)
    {
        return exporter.awaitLine("READY").output().replaceFirst("(?s).*url=http://([^/]+).*", "$1");
    }

    private void startPrometheus(final Child... exporters) throws IOException
    {
        final Path config = Files.writeString(directory.resolve("prometheus.yml"), String.join("\n",
            "global: {scrape_interval: 500ms, evaluation_interval: 500ms}",
            "rule_files: ['" + MONITORING.resolve("belay-alerts.yml").toAbsolutePath() + "']",
            "scrape_configs: [{job_name: belay, static_configs: [{targets: " +
            Stream.of(exporters).map((exporter) -> "'" + addressOf(exporter) + "'").toList() + "}]}]"));
        final Child child = Child.start(new ProcessBuilder("prometheus", "--config.file=" + config,
            "--storage.tsdb.path=" + directory.resolve("tsdb"), "--web.listen-address=127.0.0.1:0").redirectErrorStream(true));
        closeables.push(child::kill);
        Await.until("Prometheus is ready", () -> child.output().contains("Server is ready"), child::output);
        prometheus = child.output().replaceFirst("(?s).*\"Listening on\" address=(\\S+).*", "$1");
    }

    private List<JsonElement> query(final String query)
    {
        final HttpResponse<String> response = http.sendAsync(HttpRequest.newBuilder(
            URI.create("http://" + prometheus + "/api/v1/query?query=" + URLEncoder.encode(query, UTF_8))).build(),
            HttpResponse.BodyHandlers.ofString()).join();
        assertEquals(200, response.statusCode(), () -> query + ": " + response.body());

        return JsonParser.parseString(response.body()).getAsJsonObject().getAsJsonObject("data").getAsJsonArray("result")
            .asList();
    }

    private String value(final String query)
    {
        return query(query).stream().map((sample) -> sample.getAsJsonObject().getAsJsonArray("value").get(1).getAsString())
            .reduce((one, other) -> one + ',' + other).orElse(UNKNOWN);
    }

    /** The tiles are nodes, markets, markets on one disk, coordinators and exporters. A pending page counts. */
    private void awaitState(final String tiles, final String pages) throws IOException
    {
        final List<String> tileQueries = queries("stat");
        final Supplier<String> state = () -> tileQueries.stream().map(this::value).collect(Collectors.joining(" ")) + "; " +
            query("count by (alertname) (ALERTS{severity=\"page\"})").stream()
            .map((alert) -> alert.getAsJsonObject().getAsJsonObject("metric").get("alertname").getAsString()).sorted()
            .collect(Collectors.joining(" "));
        Await.until(tiles + "; " + pages, () -> state.get().equals(tiles + "; " + pages), state::get);
        queries("graph").forEach(this::query);
    }

    private void awaitGraphs(final String what, final Predicate<String> isWrong) throws IOException
    {
        final List<String> graphs = queries("graph");
        Await.until(what, () -> graphs.stream().noneMatch(isWrong), () -> graphs.stream().filter(isWrong).toList());
    }

    @Test
    void shouldShowATileWithoutCurrentDataAsUnknown() throws IOException
    {
        for (final JsonObject tile : panels("stat"))
        {
            final JsonObject defaults = tile.getAsJsonObject("fieldConfig").getAsJsonObject("defaults");
            final JsonArray steps = defaults.getAsJsonObject("thresholds").getAsJsonArray("steps");

            // Grafana gives "no data" the base colour, and shows the last value of a range query however old it is.
            assertEquals("orange", steps.get(0).getAsJsonObject().get("color").getAsString(), tile::toString);
            assertTrue(tile.getAsJsonArray("targets").get(0).getAsJsonObject().get("instant").getAsBoolean(), tile::toString);
        }
    }

    @Test
    void shouldNeverShowDeadMachinesAsHealthyNorALostExporterAsAnOutage() throws IOException
    {
        Programs.assumeInstalled("prometheus");
        final Cluster cluster = closedLater(Cluster.withDriver(directory).with("belay.markets", BTC + ",ORDERS")
            .with("belay.kv.limits.markets", BTC).with("belay.kv.limits.size", "64m"));
        final Child[] exporters = Stream.of(ALPHA, BETA).map((node) -> closedLater(
            Child.belay("metrics", "--listen", "127.0.0.1:0", "--config", cluster.file(node).toString()))).toArray(Child[]::new);
        startPrometheus(exporters);
        final RunningNode alpha = cluster.start(ALPHA);
        final RunningNode beta = cluster.start(BETA);
        alpha.awaitOwner(BTC, 2);
        cluster.stores().serve(ALPHA);
        closedLater(CountingMachine.startPrimary(CountingMachine.at(cluster, ALPHA)));
        closedLater(
            BelayReader.connect(new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()).node(ALPHA).name("risk")));
        closedLater(new BackupReporter(alpha.directory()))
            .report(Map.of(BTC, new RecoveryPoint(RecoveryPoint.State.OK, 1, System.currentTimeMillis(), 0, "")));
        awaitState("0 0 0 0 0", "");
        awaitGraphs("each graph of a pair has data",
            (graph) -> !FollowerStatusTest.METRIC.matcher(graph).find() && query(graph.replace(" > 0", "")).isEmpty());

        exporters[0].kill();
        awaitState("1 0 ? 0 1", "BelayMetricsDown");

        alpha.crash();
        awaitState("1 2 ? 0 1", "BelayMarketsDown BelayMetricsDown");

        beta.crash();
        awaitState("2 2 ? ? 1", "BelayMetricsDown BelayNodeDown");

        exporters[1].kill();
        awaitState("2 ? ? ? 2", "BelayMetricsDown");
        awaitGraphs("no graph has data", (graph) -> !query(graph).isEmpty());
    }
}
