package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.runner.ConcurrentGateway;
import io.belay.runner.DeterminismCheck;
import io.belay.runner.Gateway;
import io.belay.runner.Replica;
import io.belay.runner.Reply;
import io.belay.runner.StateMachine;
import io.belay.transport.Await;

/** The cluster in a {@link Release}'s {@code ledger.zip.xz}: the log, snapshots and outputs of the state machine Ledger. */
final class ReleaseLedger
{
    static final String ARCHIVE = "ledger.zip.xz";
    static final String ORDERS = "ORDERS";
    static final String TRADES = "TRADES";
    /** Timers 1 and 3 are still pending in the record. */
    static final List<String> COMMANDS = List.of(
        "deposit anna 100", "deposit ben 30", "schedule 1 P36500D", "deposit anna 5", "schedule 3 P36500D", "schedule 2 PT0.01S");
    static final List<String> OUTPUTS = List.of("deposit anna 100", "deposit ben 30", "deposit anna 5", "timer 2");
    private static final int COMMANDS_IN_SNAPSHOT = 3;

    private ReleaseLedger()
    {
    }

    static void startNodes(final Cluster cluster)
    {
        cluster.with("belay.markets", ORDERS + "," + TRADES).startNodes();
    }

    /** Returns the state machine as it was compiled for the release, linked with the runner of this version. */
    static StateMachine newLedger(final Release release)
    {
        try (URLClassLoader loader =
            new URLClassLoader(new URL[] {release.jar().toUri().toURL()}, StateMachine.class.getClassLoader()))
        {
            return loader.loadClass("Ledger").asSubclass(StateMachine.class).getConstructor().newInstance();
        }
        catch (final IOException | ReflectiveOperationException ex)
        {
            throw new IllegalStateException("cannot load Ledger from " + release.jar(), ex);
        }
    }

    static Replica.Context replicaAt(final String driver, final String node)
    {
        return new Replica.Context().aeronDirectoryName(driver).node(node).market(ORDERS).outputMarket(TRADES)
            .takeoverAfter(Duration.ZERO).stateHashInterval(Duration.ofMillis(1)).connectTimeout(Duration.ofMinutes(1));
    }

    /** Returns the settings of the gateway that has submitted {@link #COMMANDS}. */
    static Gateway.Context gatewayAt(final String driver)
    {
        return new Gateway.Context().aeronDirectoryName(driver).market(ORDERS).name("fix-1")
            .connectTimeout(Duration.ofMinutes(1));
    }

    /** Returns a line for each reply, with its sequence, txid and text. */
    static List<String> submit(final ConcurrentGateway gateway, final List<String> commands)
    {
        final List<CompletableFuture<Reply>> replies = commands.stream().map(gateway::submit).toList();

        return replies.stream().map(CompletableFuture::join)
            .map((reply) -> reply.sequence() + " " + reply.txid() + " " + reply.text()).toList();
    }

    /** Waits until the output market has exactly {@link #OUTPUTS} and then the given ones. */
    static void awaitOutputs(final Cluster cluster, final String... later)
    {
        final List<String> expected = Stream.concat(OUTPUTS.stream(), Stream.of(later)).toList();
        final Supplier<List<String>> outputs = () -> JournalContent.of(cluster.directoryOf(BETA)).frames(TRADES).stream()
            .map((frame) -> new String(frame.bytes(), UTF_8)).toList();
        Await.until("all outputs are published", () -> outputs.get().size() >= expected.size(), outputs::get);
        assertEquals(expected, outputs.get());
    }

    /** Replays the whole log, and compares the results with the digests that the primaries have logged. */
    static void assertReplays(final Release release, final String driver, final String node, final int commands)
    {
        final DeterminismCheck.Result result = DeterminismCheck.run(replicaAt(driver, node), () -> newLedger(release));
        assertEquals(commands, result.commandCount());
        assertTrue(result.isComparedWithPrimary(), result::toString);
    }

    /** Fills the directory, and records the replies. */
    static void record(final Release release, final Path directory) throws IOException
    {
        try (Cluster cluster = Cluster.withDriver(directory))
        {
            startNodes(cluster);
            final String driver = cluster.aeronDirectory();
            try (Replica primary = Replica.start(replicaAt(driver, ALPHA), newLedger(release));
                ConcurrentGateway gateway = ConcurrentGateway.connect(gatewayAt(driver)))
            {
                final List<String> replies = new ArrayList<>(submit(gateway, COMMANDS.subList(0, COMMANDS_IN_SNAPSHOT)));
                primary.snapshot().join();
                replies.addAll(submit(gateway, COMMANDS.subList(COMMANDS_IN_SNAPSHOT, COMMANDS.size())));
                awaitOutputs(cluster);
                assertReplays(release, driver, ALPHA, COMMANDS.size());
                Files.write(release.file("ledger.txt"), replies);
            }
        }
    }
}
