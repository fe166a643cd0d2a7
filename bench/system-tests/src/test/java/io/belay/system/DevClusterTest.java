package io.belay.system;

import io.belay.bench.build.Terminal;
import io.belay.bench.process.Until;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs {@code belay dev} in a shell. {@code ManualExamplesTest} covers its failover and its libraries. */
@Tag("slow")
@Timeout(900)
class DevClusterTest
{
    private static final String APPEND = "echo hello | scripts/belay append --market BTC-USD";

    @TempDir
    private Path directory;

    private Terminal terminal;

    @BeforeEach
    void open() throws IOException
    {
        terminal = new Terminal(directory);
    }

    @AfterEach
    void close()
    {
        terminal.close();
    }

    private void assertRuns(final String command, final int status, final String text) throws InterruptedException
    {
        final Terminal.Result result = terminal.run(command);

        assertEquals(status, result.exitStatus(), result::output);
        assertTrue(result.output().contains(text), result::output);
    }

    private Terminal.Result start(final String options) throws InterruptedException
    {
        final Terminal.Result dev = terminal.run(
            "BELAY_FILES_COLD=$PWD/backup BELAY_DIR=$PWD/real scripts/belay dev 'my data'" + options + " & DEV=$!");
        assertTrue(Until.holds(20, Terminal.TIMEOUT_NS, () -> dev.output().contains("dev.log.")), dev::outputAndDevLogs);

        return dev;
    }

    private static String field(final Terminal.Result dev, final String name)
    {
        return dev.output().replaceFirst("(?s).* " + name + "=(\\S+).*", "$1");
    }

    /** pingcap/tiup#507 and #1973, Supervisor/supervisor#450, ahmetb/rundev#6. */
    @Test
    void shouldKeepItsDataAndPortsAndLeaveNoProcess() throws InterruptedException
    {
        assertRuns("scripts/belay dev scripts", 6, "contains files that 'belay dev' did not create");
        final Terminal.Result first = start(" --port " + UdpPorts.free(40));
        assertRuns("scripts/belay dev other", 6, "is already running, with pid " + field(first, "pid"));
        assertRuns(APPEND, 0, "DURABLE txid=1 w=2");
        final List<ProcessHandle> services = servicesOf(first);

        terminal.run("kill -9 $DEV");
        final Terminal.Result second = start("");

        awaitExit(services);
        assertEquals(field(first, "redis"), field(second, "redis"));
        assertRuns(APPEND, 0, "DURABLE txid=2 w=2");
        assertRuns("scripts/belay market create any-name", 0, "create: DONE");
        assertGivesWayToAnotherCluster(second);

        final List<ProcessHandle> restarted = servicesOf(second);
        assertRuns("kill $DEV; wait $DEV", 143, "");
        assertTrue(restarted.stream().noneMatch(ProcessHandle::isAlive));
        assertTrue(
            Stream.of(field(second, "aeron.dir"), "backup", "real", "other").map(directory::resolve).noneMatch(Files::exists));
    }

    @Test
    void shouldAcknowledgeFromTwoDisksAfterOneOfThreeNodesIsKilled() throws IOException, InterruptedException
    {
        // Linux may share the CPUs among sessions. In a session of its own, all threads of a node wait while the other tests use
        // their share, and its coordinator keeps losing the leader. The other tests of 'belay dev' use the real setsid.
        terminal.saveScript("bin/setsid", "exec \"$@\"");
        start(" --nodes 3 --port " + UdpPorts.free(60));
        assertRuns("scripts/belay dev kill alpha", 0, "BTC-USD: owner ");
        assertRuns("until " + APPEND + "; do :; done", 0, " w=2"); // A busy machine may cause another swap.
        assertRuns("kill $DEV; wait $DEV", 143, "");
    }

    /** A driver's directory disappears while that driver restarts, and its programs must not reach this cluster then. */
    private void assertGivesWayToAnotherCluster(final Terminal.Result dev) throws InterruptedException
    {
        terminal.run("mkdir /dev/shm/aeron-${JAVA_OPTS##*=}");
        Await.until("belay dev has noticed", () -> dev.output().contains("another media driver"), dev::output);
        terminal.run("rmdir /dev/shm/aeron-${JAVA_OPTS##*=}");

        assertRuns("scripts/belay handover --market BTC-USD --to beta", 4, "no media driver");
        assertRuns(APPEND + " --aeron-dir \"$(sed -n 's/^aeron.dir=//p' 'my data/dev.properties')\"", 0, "txid=3");
    }

    private static List<ProcessHandle> servicesOf(final Terminal.Result dev)
    {
        final List<ProcessHandle> services =
            ProcessHandle.of(Long.parseLong(field(dev, "pid"))).orElseThrow().children().toList();
        assertEquals(7, services.size());

        return services;
    }

    /** An orphan that nobody reaps still counts as alive, but has no command. */
    private static void awaitExit(final List<ProcessHandle> services)
    {
        Await.until("the services have exited", () -> services.stream().allMatch((each) -> each.info().command().isEmpty()));
    }
}
