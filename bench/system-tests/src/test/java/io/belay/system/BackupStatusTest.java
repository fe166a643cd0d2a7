package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.Commands.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.belay.client.Market;
import io.belay.files.cold.RecoveryPoint;
import io.belay.files.cold.RecoveryPoint.State;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.node.config.FilesKeys;
import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recovery points as the commands show them, with real nodes. */
@Tag("slow")
class BackupStatusTest
{
    private static final long TIME_MS = 1_700_000_000_120L;
    private static final RecoveryPoint CURRENT = new RecoveryPoint(State.OK, 81_234, TIME_MS, 0, "");
    private static final String CURRENT_ROW = "\nOK +BTC-USD +81,234 +2023-11-14T22:13:20Z +-\n";

    @TempDir
    Path directory;
    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private Cluster cluster;

    @BeforeEach
    void begin()
    {
        cluster = Cluster.withDriver(directory).with(FilesKeys.COLD, directory.resolve("cold").toString());
        closeables.push(cluster);
    }

    @AfterEach
    void end()
    {
        CloseHelper.closeAll(closeables);
    }

    private void startPair()
    {
        cluster.start(ALPHA);
        cluster.start(BETA);
        await(0, "LIVE", () -> status(ALPHA));
        await(0, "FOLLOWING", () -> status(BETA));
    }

    private BackupReporter reporter(final String node)
    {
        final BackupReporter reporter = new BackupReporter(cluster.directoryOf(node));
        closeables.push(reporter);

        return reporter;
    }

    private CommandRun status(final String node)
    {
        return belay("status", cluster.directoryOf(node));
    }

    private CommandRun clusterStatus(final String option)
    {
        return belay("cluster", "status", "--config", cluster.file(BETA), option);
    }

    private String metrics()
    {
        return belay("metrics", "--once", "--aeron-dir", cluster.aeronDirectory()).out();
    }

    private static String await(final int code, final String pattern, final Supplier<CommandRun> command)
    {
        final AtomicReference<CommandRun> last = new AtomicReference<>();
        Await.until(code + " and " + pattern, () ->
        {
            last.set(command.get());

            return code == last.get().code() && Pattern.compile(pattern).matcher(last.get().out()).find();
        }, last::get);

        return last.get().out();
    }

    private static JsonElement firstBackup(final String json)
    {
        return JsonParser.parseString(json).getAsJsonObject().getAsJsonArray("markets").get(0).getAsJsonObject().get("backup");
    }

    @Test
    void shouldShowNothingWithoutAColdTier()
    {
        cluster.with(FilesKeys.COLD, "");
        startPair();

        final String all = await(0, "WELL", () -> clusterStatus("--all")) + clusterStatus("--format=json").out() +
            status(ALPHA).out() + belay("status", cluster.directoryOf(ALPHA), "--format=json").out() + metrics();

        assertFalse(Pattern.compile("backup|BACKUP").matcher(all).find(), all);
    }

    @Test
    void shouldShowEachStateAndExitWithOneUnlessItIsOk()
    {
        startPair();
        expect(0, "- BTC-USD: backup UNKNOWN: 'belay files run' has not reported on the cold tier", status(ALPHA));
        await(1, "\nUNKNOWN +BTC-USD +- +- +\\?\n", () -> clusterStatus("--all"));
        assertEquals(List.of("belay_market_backup_info{node=\"alpha\",market=\"BTC-USD\",state=\"UNKNOWN\"} 1"),
            metrics().lines().filter((line) -> line.matches("belay_market_backup.*alpha.*")).toList());

        final BackupReporter alpha = reporter(ALPHA);
        alpha.report(Map.of(BTC, CURRENT));
        await(0, CURRENT_ROW, () -> status(ALPHA));
        await(0, CURRENT_ROW, () -> clusterStatus("--all"));
        final JsonElement expected =
            JsonParser.parseString("{state:OK,txid:81234,timeMs:" + TIME_MS + ",pendingMs:0,reason:null}");
        assertEquals(expected, firstBackup(belay("status", cluster.directoryOf(ALPHA), "--format=json").out()));
        assertEquals(expected, firstBackup(await(0, "backup", () -> clusterStatus("--format=json"))));
        assertTrue(metrics().lines().toList().containsAll(List.of(
            "belay_market_backup_txid{node=\"alpha\",market=\"BTC-USD\"} 81234",
            "belay_market_backup_time_seconds{node=\"alpha\",market=\"BTC-USD\"} 1700000000.12",
            "belay_market_backup_pending_seconds{node=\"alpha\",market=\"BTC-USD\"} 0")), this::metrics);

        alpha.report(Map.of(BTC, new RecoveryPoint(State.OK, 0, 0, System.currentTimeMillis(), "403 AccessDenied")));
        expect(1, "- BTC-USD: backup FAILING: 403 AccessDenied", status(ALPHA));
        expect(1, "backup   1 FAILING", belay("status", cluster.directoryOf(ALPHA), "--watch", "--count=1", "--interval=1ms"));
        assertFalse(metrics().contains("belay_market_backup_time_seconds{"), "nothing is stored, which is not the year 1970");

        alpha.report(Map.of(BTC, CURRENT));
        reporter(BETA).report(Map.of(BTC, new RecoveryPoint(State.CONFLICT, 0, 0, 0, "two histories")));
        await(1, "^AT RISK .*\n- BTC-USD: backup CONFLICT: at beta: two histories\n", () -> clusterStatus("--all"));
        await(0, CURRENT_ROW, () -> status(ALPHA));
    }

    @Test
    void shouldShowUploadFailureOnIdleMarketAndStoppedProcess() throws IOException
    {
        final Path cold = Files.createDirectory(directory.resolve("cold"));
        final Path away = directory.resolve("unmounted");
        cluster.with("belay.files.cold.interval", "300ms");
        startPair();
        final Child process = Child.belay("files", "run", "--config", cluster.file(ALPHA).toString());
        closeables.push(process);
        final Market market = cluster.connect(ALPHA).market(BTC);
        assertTrue(market.appendAndAwait(new UnsafeBuffer(new byte[8]), 0, 8).isDurable());
        await(0, "\nOK +BTC-USD +1 +20\\S+Z ", () -> clusterStatus("--all"));

        Files.move(cold, away);
        assertTrue(market.appendAndAwait(new UnsafeBuffer(new byte[8]), 0, 8).isDurable());
        await(1, "(?s)- BTC-USD: backup .*" + Pattern.quote(cold.toString()) + ".*\nfiles-alpha [a-z ]+ 1 ",
            () -> status(ALPHA));

        Files.move(away, cold);
        await(0, "\nOK +BTC-USD +2 ", () -> status(ALPHA));
        process.terminate();
        expect(1, "backup UNKNOWN: 'belay files run' stopped at ", status(ALPHA));
    }

    @Test
    void shouldReportAThousandMarketsThatEachHaveALongReason()
    {
        final Map<String, RecoveryPoint> points = new TreeMap<>();
        for (int i = 0; i < 1_000; i++)
        {
            points.put(String.format(Locale.ROOT, "XETR.DE000BASF111.CONTINUOUS.%03d", i), 0 == i ? CURRENT :
                new RecoveryPoint(State.OK, Integer.MAX_VALUE, TIME_MS, TIME_MS, "object " + i + " refused".repeat(200)));
        }

        cluster.with("belay.markets", String.join(",", points.keySet())).with("belay.heartbeat.interval", "100ms")
            .with("belay.market.w", "1").with("belay.market.standby", "");
        cluster.start(ALPHA);
        cluster.start(BETA);
        reporter(ALPHA).report(points);

        final String folded = await(1, "\nOLD +999 markets ", () -> clusterStatus("--format=text"));
        final String all = await(1, "\nOLD +~", () -> clusterStatus("--all"));
        assertEquals(999, all.lines().filter((line) -> line.startsWith("OLD ")).count());
        assertEquals(List.of(), (folded + all).lines().filter((line) -> line.length() > 80).toList());
        assertEquals(10, metrics().lines().filter((line) -> line.startsWith("belay_backup_problem_markets{")).count());
        await(0, "\nOK ", () -> belay("status", cluster.directoryOf(ALPHA), "--market", "XETR.DE000BASF111.CONTINUOUS.000"));
    }

    @Test
    void shouldExchangeReportsWithTheReleasedVersionInBothDirections() throws IOException
    {
        final String released = Release.THIRD.classPath();
        cluster.start(BETA);
        closeables.push(Child.belayOn(released, "node", cluster.file(ALPHA).toString()).awaitLine("READY"));
        reporter(BETA).report(Map.of(BTC, CURRENT));

        await(0, CURRENT_ROW, () -> clusterStatus("--all"));
        try (Child tool = Child.belayOn(released, "cluster", "status", "--watch", "--config", cluster.file(BETA).toString()))
        {
            tool.awaitLine("WELL");
        }
    }
}
