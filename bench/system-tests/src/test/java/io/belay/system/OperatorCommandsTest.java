package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.belay.cli.Belay;
import io.belay.client.BelayClient;
import io.belay.client.Change;
import io.belay.client.SnapshotProgress;
import io.belay.fanout.BelayReader;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.node.RefusingKernel;
import io.belay.node.RunningNode;
import io.belay.node.history.Event;
import io.belay.node.history.EventFile;
import io.belay.node.operators.OperatorGroup;
import io.belay.replication.log.Caller;
import io.belay.transport.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Who may give operator commands, and what the event log says about them. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class OperatorCommandsTest
{
    private static final String BTC = "BTC-USD";
    private static final String OTHER_GROUP = "54321";
    private static final int OTHER_USER = 54320;
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);

    @TempDir
    private Path directory;
    private Cluster cluster;

    @BeforeEach
    void startDriver()
    {
        cluster = Cluster.withDriver(directory).with("belay.replica.timeout", "60s").with("belay.disk.timeout", "60s");
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    @Test
    void shouldRefuseAndLogEveryCommandOfAProcessOutsideTheGroup() throws IOException
    {
        final RunningNode alpha = startPair(OTHER_GROUP);
        for (final List<String> command : List.of(
            List.of("handover", "--node", ALPHA, "--market", BTC, "--to", BETA),
            List.of("assign", "--node", ALPHA, "--market", BTC, "--standby", "none"),
            List.of("promote", "--node", BETA, "--market", BTC),
            List.of("promote", "--node", BETA, "--all-of", ALPHA)))
        {
            final List<String> words = new ArrayList<>(command);
            words.addAll(List.of("--aeron-dir", cluster.aeronDirectory()));
            final CommandRun run = CommandRun.of(words.toArray(new String[0]));

            assertEquals(1, run.code(), run::toString);
            assertTrue(run.out().contains("is not in the group " + OTHER_GROUP + " (belay.operators.group)"), run::toString);
        }

        assertEquals(thisProcess(), awaitCommand("assign --standby none: REFUSED").caller());
        assertEquals(ALPHA, alpha.market(BTC).owner());
        assertEquals(2, alpha.market(BTC).w());
    }

    @Test
    void shouldRefuseTheOtherChangesOfTheToolButNotTheSnapshotsOfApplications() throws IOException
    {
        cluster.with("belay.market.w", "1").with("belay.market.standby", "").withCoordinators(1);
        final Path state = Files.writeString(directory.resolve("state"), "state");
        final List<String> commands = List.of("snapshot --market " + BTC + " --txid 1 " + state, "readers forget risk",
            "engine snapshot --market " + BTC, "engine retire --market " + BTC, "kv split m --store s", "kv merge m --store s",
            "kv upgrade --store s", "kv compact --at now --store s", "kv shards --repair --store s",
            "kv locks --resolve --store s", "kv partition remove-rule a/ --store s");
        try (RunningNode alpha = cluster.with(OperatorGroup.KEY, OTHER_GROUP).start(ALPHA))
        {
            alpha.awaitLive(BTC);
            final BelayClient client = cluster.connect(ALPHA);
            client.market(BTC).appendAndAwait(new UnsafeBuffer(new byte[8]), 0, 8);
            BelayReader.connect(cluster.machine(ALPHA).readerContext().name("risk")).close();

            commands.forEach((command) -> assertDenied(runAtDriver(command)));
            assertDenied(CommandRun.of("cluster", "remove", BETA, "--config", cluster.file(ALPHA).toString()));
            assertDenied(CommandRun.of("cluster", "snapshot", "--config", cluster.file(ALPHA).toString()));
            assertEquals(thisProcess(), awaitCommand("cluster remove beta: REFUSED").caller());
            assertTrue(client.snapshot(BTC, 1, state, TIMEOUT_NS, SnapshotProgress.NONE).isStored());
        }

        assertDenied(runAtDriver("readers forget risk")); // A stopped node keeps its group.

        cluster.with(OperatorGroup.KEY, ownId("gid").toString()).start(ALPHA).awaitLive(BTC);
        assertEquals(0, runAtDriver("readers forget risk").code());
        assertEquals(thisProcess(), awaitCommand("readers forget risk").caller());
    }

    private CommandRun runAtDriver(final String command)
    {
        return CommandRun.of((command + " --aeron-dir " + cluster.aeronDirectory()).split(" ", -1));
    }

    private static void assertDenied(final CommandRun run)
    {
        assertEquals(1, run.code(), run::toString);
        assertTrue(run.err().replaceAll("\\s+", " ").contains("is not in the group " + OTHER_GROUP), run::toString);
    }

    @Test
    void shouldStartButRefuseCommandsWhenTheGroupDoesNotExist()
    {
        final RunningNode alpha = startPair("no-such-group");

        final Change change = cluster.connect(ALPHA).operator().handOver(BTC, BETA, TIMEOUT_NS);

        assertEquals(Change.Ending.REFUSED, change.ending());
        assertTrue(change.text().contains("no-such-group (belay.operators.group) does not exist"), change::text);
        assertTrue(alpha.err().contains("all operator commands are refused"), alpha::err);
    }

    @Test
    void shouldRefuseAReleasedToolOnlyWhileTheGroupIsSet() throws IOException
    {
        cluster.start(BETA);
        final String old = Release.THIRD.classPath();
        try (RunningNode alpha = cluster.with(OperatorGroup.KEY, ownId("gid").toString()).start(ALPHA);
            Child tool = Child.belayOn(old, handOver()))
        {
            assertEquals(1, tool.awaitExit(), tool::output);
            assertTrue(tool.output().contains("the caller is not identified: upgrade"), tool::output);
            alpha.awaitLive(BTC);
            assertTrue(cluster.connect(ALPHA).operator().promote(BTC, false, TIMEOUT_NS).isDone(), "a current client may");
        }

        cluster.common().remove(OperatorGroup.KEY);
        cluster.start(ALPHA).awaitOwner(BTC, 2);
        try (Child tool = Child.belayOn(old, handOver()))
        {
            assertEquals(0, tool.awaitExit(), tool::output);
        }

        final Event event = awaitCommand("handover --to beta: DONE");
        assertTrue(event.json().endsWith("\"user\":null,\"uid\":null,\"pid\":null}"), event::json);
    }

    /** The caller's user has no name, and the operators' group is the last of more groups than most users have. */
    @Test
    void shouldNameAnotherUserWhoIsInTheGroup() throws IOException
    {
        assumeTrue(0 == ownId("uid") && Files.isExecutable(Path.of("/usr/bin/setpriv")), "needs root and setpriv");
        startPair(OTHER_GROUP);
        final String groups = IntStream.range(50_000, 50_100).mapToObj((id) -> id + ",").collect(Collectors.joining());
        final ProcessBuilder builder = Child.java(Belay.class.getName(), handOver()).redirectErrorStream(true);
        builder.command().addAll(0, List.of("setpriv", "--reuid=" + OTHER_USER, "--regid=65534",
            "--groups=" + groups + OTHER_GROUP,
            // The test's classes and its driver are private to root.
            "--securebits=+no_setuid_fixup", "--inh-caps=+dac_override", "--ambient-caps=+dac_override"));

        try (Child tool = Child.start(builder))
        {
            assertEquals(0, tool.awaitExit(), tool::output);

            final Caller caller = new Caller(Integer.toString(OTHER_USER), OTHER_USER, tool.pid());
            assertEquals(caller, awaitCommand("handover --to beta: DONE").caller());
            final String text = CommandRun.of("events", cluster.directoryOf(ALPHA).toString()).out();
            assertTrue(text.contains("BTC-USD: handover --to beta, by " + OTHER_USER + " (pid " + tool.pid() + ")\n"), text);
        }
    }

    @Test
    void shouldFsyncTheRequestBeforeTheCommandStartsButNotWaitForAStalledDisk() throws IOException
    {
        cluster.start(BETA);
        try (Child alpha = Child.belay("node", cluster.file(ALPHA).toString()).awaitLine("READY"))
        {
            Await.until("a live market", () -> 0 == CommandRun.of("status", cluster.directoryOf(ALPHA).toString()).code());
            final Path file = cluster.directoryOf(ALPHA).resolve(EventFile.NAME);
            final RefusingKernel stall = RefusingKernel.holdingSyncsOf(file, alpha.pid(), directory);
            try (stall)
            {
                final Change change = cluster.connect(ALPHA).operator().promote(BTC, false, TIMEOUT_NS);

                assertTrue(change.isDone(), change::toString);
                alpha.awaitLine("belay: WARNING an operator command starts before it is logged");
            }

            assertEquals(thisProcess(), awaitCommand("promote: DONE").caller());
            assertEquals(List.of("request", "command"),
                events().stream().map(Event::kind).dropWhile((kind) -> !"request".equals(kind)).toList());
        }
    }

    private RunningNode startPair(final String group)
    {
        cluster.with(OperatorGroup.KEY, group).start(BETA);
        final RunningNode alpha = cluster.start(ALPHA);
        alpha.awaitLive(BTC);

        return alpha;
    }

    private String[] handOver()
    {
        return new String[]{
            "handover", "--aeron-dir", cluster.aeronDirectory(), "--node", ALPHA, "--market", BTC, "--to", BETA };
    }

    private Integer ownId(final String kind) throws IOException
    {
        return (Integer)Files.getAttribute(directory, "unix:" + kind);
    }

    private Caller thisProcess() throws IOException
    {
        return new Caller(Files.getOwner(directory).getName(), ownId("uid"), ProcessHandle.current().pid());
    }

    private Event awaitCommand(final String what)
    {
        Await.until(what, () -> events().stream().anyMatch((event) -> what.equals(event.what())), this::events);

        return events().stream().filter((event) -> what.equals(event.what())).findFirst().orElseThrow();
    }

    private List<Event> events()
    {
        try
        {
            return new EventFile(cluster.directoryOf(ALPHA)).newest();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
