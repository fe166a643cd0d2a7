package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.system.CountingMachine.MARKET;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.belay.cli.watch.CoordinatorMetrics;
import io.belay.cli.watch.ExpectedResources;
import io.belay.cli.watch.Metrics;
import io.belay.cli.watch.MonitoredNodes;
import io.belay.cli.watch.MonitoredStores;
import io.belay.cli.watch.RedisMetrics;
import io.belay.fixture.Cluster;
import io.belay.fixture.Commands;
import io.belay.node.Settings;
import io.belay.runner.Replica;
import io.belay.runner.ReplicaStatus;
import io.belay.runner.StateMachineException;
import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What {@code belay status}, the exporter and the dashboard report about real replicas of a state machine. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ReplicaMonitoringTest
{
    @TempDir
    private Path directory;
    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private final Settings none = new Settings();
    private final ExpectedResources expected = new ExpectedResources(none);
    private Cluster cluster;

    @BeforeEach
    void startNodes()
    {
        cluster = Cluster.withDriver(directory).with("belay.markets", MARKET + ",OTHER").with("belay.replica.timeout", "10s");
        closeables.push(cluster);
        cluster.startNodes().alpha().awaitOwner("OTHER", 2);
        cluster.beta().awaitWell("OTHER");
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(closeables);
    }

    private Replica closedLater(final Replica replica)
    {
        closeables.push(replica);

        return replica;
    }

    private CommandRun status(final String node, final String... options)
    {
        return Commands.belay(Stream.concat(Stream.of("status", cluster.directoryOf(node)), Stream.of(options)).toArray());
    }

    private CommandRun forget(final String name)
    {
        return Commands.belay("readers", "forget", name, "--aeron-dir", cluster.aeronDirectory());
    }

    private String scrape()
    {
        return Metrics.of(new MonitoredNodes(Stream.of(ALPHA, BETA).map(cluster::directoryOf).toList(), null).sample(), expected,
            new CoordinatorMetrics(List.of(), none), MonitoredStores.Sample.NONE, new RedisMetrics(null, null), false);
    }

    private String dashboard()
    {
        try
        {
            final Path page = Files.createTempDirectory(directory, "dashboard").resolve("page.html");
            assertEquals(0, Commands.belay("dashboard", "--config", cluster.file(ALPHA), "--out", page).code());

            return Files.readString(page);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private static String sample(final String name, final String node, final Object value)
    {
        return Pattern.quote("belay_runner_" + name + "{node=\"" + node + "\",market=\"ORDERS\",replica=\"ORDERS@" + node +
            "\"} ") + value + "$";
    }

    /** Waits until a text contains each regular expression. */
    private static void awaitText(final Supplier<String> text, final String... patterns)
    {
        Await.until(List.of(patterns).toString(), () -> contains(text.get(), patterns), text::get);
    }

    private static boolean contains(final String text, final String... patterns)
    {
        return Stream.of(patterns).allMatch((pattern) -> Pattern.compile(pattern, Pattern.MULTILINE).matcher(text).find());
    }

    private static void assertLacks(final String text, final String pattern)
    {
        assertFalse(contains(text, pattern), text);
    }

    @Test
    void shouldShowReplicasThatRunDivergeAndFail() throws IOException
    {
        assertLacks(status(ALPHA).out() + status(ALPHA, "--format", "json").out() + scrape(), "REPLICA|stateMachine|runner");
        final Replica primary = closedLater(
            CountingMachine.startPrimary(CountingMachine.at(cluster, ALPHA).stateHashInterval(Duration.ofMillis(1))));
        final Replica standby = closedLater(Replica.start(CountingMachine.at(cluster, BETA), new CountingMachine()
        {
            @Override
            public long stateHash()
            {
                return count < 2 ? count : -1;
            }
        }));
        primary.submit("add").join();

        awaitText(() -> status(ALPHA).out(), "^ORDERS@alpha +ORDERS +PRIMARY +\\d+ +0 +[\\d.]+\\w+ +[\\d.]+\\w+ +1 +1$");
        awaitText(() -> status(BETA).out(), "^ORDERS@beta +ORDERS +STANDBY .* 1 +1$");
        assertLacks(status(ALPHA).out(), "ORDERS@beta");
        assertLacks(status(ALPHA, "--market", "OTHER").out(), "REPLICA");
        awaitText(this::scrape, sample("primary", ALPHA, 1), sample("healthy", BETA, 1), sample("applied_total", ALPHA, 1),
            sample("snapshot_interval_seconds", ALPHA, 600), sample("diverged_to_txid", BETA, 0));
        Commands.expect(1, "replica 'ORDERS@alpha' is still running", forget("ORDERS@alpha"));

        primary.submit("add").join();
        Await.until("the standby has diverged", () -> standby.status().hasDiverged(), standby::status);
        final ReplicaStatus diverged = standby.status();
        final String range = "between txid " + diverged.divergedFromTxid() + " and txid " + diverged.divergedToTxid();
        Commands.expect(0, range, status(BETA));
        Commands.expect(0, range, status(BETA, "--watch", "--count", "1", "--interval", "1ms"));
        Commands.expect(0, "\"role\":\"STANDBY\",\"healthy\":false", status(BETA, "--format", "json"));
        awaitText(this::scrape, sample("healthy", BETA, 0), sample("diverged_from_txid", BETA, diverged.divergedFromTxid()),
            sample("diverged_to_txid", BETA, diverged.divergedToTxid()));
        awaitText(() -> Commands.belay("cluster", "status", "--config", cluster.file(ALPHA)).out(),
            "^ORDERS@alpha +PRIMARY +\\d+$",
            "^ORDERS@beta +STANDBY +\\d+$", "^- ORDERS@beta has diverged");

        // Alpha's dashboard has beta's replica only from beta's report.
        awaitText(this::dashboard, "\"replica\":\"ORDERS@beta\".*" + range, "\"role\":\"PRIMARY\",\"healthy\":true");

        assertThrows(CompletionException.class, primary.submit("fail")::join);
        awaitText(() -> status(ALPHA).out(), "^ORDERS@alpha +ORDERS +FAILED +\\d+ +\\? .*has stopped: .*txid \\d+.*<planted>");
        assertEquals(0, status(ALPHA).code());
        awaitText(this::scrape, sample("failed", ALPHA, 1), sample("failed", BETA, 1), sample("primary", ALPHA, 0),
            "^belay_expected_state_machine\\{market=\"ORDERS\"} 1$");
        assertLacks(scrape(), "^belay_runner_(lag|snapshot_age)_seconds");

        // A restart of the media driver erases a stopped replica's status in the same way.
        assertTrue(ReplicaStatus.forget(Path.of(cluster.aeronDirectory()), "ORDERS@beta"));
        awaitText(this::scrape, sample("up", BETA, 0));
        assertLacks(scrape(), sample("failed", BETA, "."));

        assertEquals(0, forget("ORDERS@alpha").code());
        assertLacks(status(ALPHA).out(), "ORDERS@alpha");
        Await.until("the exporter has forgotten the replica", () -> !scrape().contains("ORDERS@alpha"), this::scrape);
    }

    @Test
    void shouldNotShowStaleOrUnknownValuesAsNumbers() throws IOException
    {
        final Replica unpolled = closedLater(Replica.open(CountingMachine.at(cluster, ALPHA).version(2), new CountingMachine()));
        assertThrows(StateMachineException.class, () -> Replica.open(CountingMachine.at(cluster, BETA).readOnly("view"),
            new CountingMachine()
            {
                @Override
                public void onStart(final DataInputStream snapshot, final int version) throws IOException
                {
                    throw new IOException("planted");
                }
            }));
        Files.writeString(Path.of(cluster.aeronDirectory(), "belay-runner-ORDERS@beta.status"), "corrupt");

        awaitText(() -> status(BETA).out(), "^ORDERS@beta +ORDERS +UNKNOWN( +\\?){6} +has a corrupt status file",
            "^view +ORDERS +FAILED( +\\?){6} +has stopped: .*planted");
        Commands.expect(0, "\"role\":\"UNKNOWN\",\"healthy\":false,\"txid\":null,\"lagNs\":null",
            status(BETA, "--format", "json"));
        assertEquals(0, forget("view").code(), "a replica that has never opened its reader");
        assertEquals(6, forget("view").code());

        Await.until("the replica is stalled", () -> unpolled.status().isStalled(), unpolled::status);
        awaitText(() -> status(ALPHA).out(),
            "^ORDERS@alpha +ORDERS +STALLED +0 +\\? +- +\\? +2 +0 +has made no progress for \\d+ s");
        awaitText(this::scrape, sample("stalled", ALPHA, 1), sample("up", ALPHA, 0), sample("healthy", BETA, 0));
        assertLacks(scrape(), "^belay_runner_(lag_seconds|applied_txid)|" + sample("failed", BETA, "."));
    }
}
