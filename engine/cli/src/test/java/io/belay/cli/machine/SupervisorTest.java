package io.belay.cli.machine;

import io.belay.node.internal.MachineService;
import io.belay.transport.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Supervises shell scripts. The test sets the time, so no back-off is waited for. */
class SupervisorTest implements Supervisor.Listener
{
    private static final String RUNS = "echo READY now; exec cat";
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    @TempDir
    private Path directory;

    private final List<String> output = new CopyOnWriteArrayList<>();
    private final List<String> problems = new CopyOnWriteArrayList<>();
    private Supervisor supervisor;
    private ServiceFailedException failure;
    private long nowNs;

    @Override
    public void onOutput(final String service, final String line)
    {
        output.add(service + " " + line);
    }

    @Override
    public void onProblem(final String message)
    {
        problems.add(message);
    }

    @AfterEach
    void stop()
    {
        supervisor.close();
        assertEquals(List.of(), pidsOf("").stream().flatMap((pid) -> ProcessHandle.of(pid).stream()).toList());
    }

    private void supervise(final String driver, final String node, final String gateway)
    {
        supervisor = new Supervisor(
            List.of(plan(MachineService.DRIVER, driver), plan(MachineService.NODE, node), plan(MachineService.REDIS, gateway)),
            (service) -> new ProcessBuilder(service.arguments()).directory(directory.toFile()), PlannedService::isEssential,
                this);
    }

    private static PlannedService plan(final MachineService kind, final String script)
    {
        final List<String> command = script.startsWith("/") ? List.of(script) : List.of("bash", "-c", script, kind.label());

        return new PlannedService(kind, kind.label(), "alpha", command, List.of());
    }

    private void pollUntil(final BooleanSupplier condition)
    {
        Await.until("the supervisor has reacted", () ->
        {
            assertNull(failure);
            try
            {
                supervisor.poll(nowNs);
            }
            catch (final ServiceFailedException ex)
            {
                failure = ex;
            }

            return condition.getAsBoolean();
        }, () -> output + " " + problems);
    }

    private void pollAfter(final long ns)
    {
        nowNs += ns;
        pollUntil(() -> true);
    }

    private List<Long> pidsOf(final String service)
    {
        return output.stream().filter((line) -> line.startsWith(service) && line.contains("starting with pid"))
            .map((line) -> Long.valueOf(line.replaceFirst(".* ", ""))).toList();
    }

    private void kill(final String service)
    {
        final int count = problems.size();
        ProcessHandle.of(pidsOf(service).get(pidsOf(service).size() - 1)).orElseThrow().destroyForcibly();
        pollUntil(() -> problems.size() > count);
    }

    @Test
    void shouldFailWithTheCauseIfTheNodeDoesNotStart()
    {
        supervise(RUNS, "echo 'belay: the port is in use' >&2; echo 'Usage: x'; exit 6", RUNS);

        pollUntil(() -> null != failure);

        assertEquals(6, failure.exitStatus());
        assertTrue(failure.getMessage().startsWith("the service node exited with status 6: the port is in use."));
        assertEquals(List.of(), pidsOf("redis"));
    }

    /** Supervisor/supervisor#746. */
    @Test
    void shouldFailIfThereIsNoSuchProgram()
    {
        supervise(directory.resolve("missing").toString(), RUNS, RUNS);

        pollUntil(() -> null != failure);

        assertTrue(failure.getMessage().contains("driver cannot be started"), failure::getMessage);
    }

    /** sourcegraph/sourcegraph-public-snapshot#77. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldNotOutliveANodeThatNeedsAnOperator(final int status)
    {
        supervise(RUNS, "echo READY now; exit " + status, RUNS);

        pollUntil(() -> null != failure);

        assertEquals(status, failure.exitStatus());
    }

    @Test
    void shouldKeepTheNodeRunningBesideAMisconfiguredService()
    {
        supervise(RUNS, RUNS, "echo 'belay: no password file'; exit 2");

        pollUntil(supervisor::hasStarted);
        pollAfter(3600 * SECOND_NS);

        assertEquals(List.of("redis"), supervisor.unreadyNames());
        assertEquals(1, pidsOf("redis").size());
        assertTrue(problems.get(0).contains("no password file. It stays stopped"), problems::toString);
    }

    /** Supervisor/supervisor#1189. */
    @Test
    void shouldBackOffAndReportACrashLoopOnce()
    {
        supervise(RUNS, RUNS, "echo 'belay: the disk is full'; exit 6");
        pollUntil(supervisor::hasStarted);

        for (int starts = 1; starts < Supervisor.CRASH_LOOP_COUNT; starts++)
        {
            pollAfter(((SECOND_NS / 8) << starts) - 1);
            assertEquals(starts, pidsOf("redis").size());
            pollAfter(1);
            assertEquals(starts + 1, pidsOf("redis").size());
            pollUntil(() -> problems.size() == pidsOf("redis").size());
        }
        pollUntil(() ->
        {
            nowNs += 30 * SECOND_NS;
            return pidsOf("redis").size() > 2 * Supervisor.CRASH_LOOP_COUNT;
        });

        assertEquals(Supervisor.CRASH_LOOP_COUNT, problems.size());
        assertTrue(problems.get(4).matches("ERROR .*the disk is full.*5 times in a row.*"), problems::toString);
    }

    @Test
    void shouldRestartOnlyTheKilledServiceAndForgetOldFailures()
    {
        supervise(RUNS, RUNS, RUNS);
        for (int i = 0; i < 3; i++)
        {
            pollUntil(() -> supervisor.unreadyNames().isEmpty());
            pollAfter(10 * SECOND_NS);
            kill("node");
            pollAfter(SECOND_NS / 4);
        }

        assertEquals(List.of(1, 4, 1), Stream.of("driver", "node", "redis").map((each) -> pidsOf(each).size()).toList());
        assertEquals(Set.of("WARNING the service node was ended by signal 9. It restarts in 250ms"), Set.copyOf(problems));
        assertFalse(output.toString().contains("READY"));
    }

    /** F1bonacc1/process-compose#258: a service that is still starting must be stopped too. */
    @Test
    void shouldWaitForALongRecovery()
    {
        supervise(RUNS, "exec cat", RUNS);

        pollUntil(() -> !pidsOf("node").isEmpty());
        pollAfter(86_400 * SECOND_NS);

        assertFalse(supervisor.hasStarted());
        assertEquals(List.of(), problems);
    }

    /** Supervisor/supervisor#1554. */
    @Test
    void shouldDrainLongAndMalformedOutput()
    {
        supervise("head -c 1000000 /dev/zero; printf '\\377\\376\\n'; seq 1000; " + RUNS, RUNS, RUNS);

        pollUntil(supervisor::hasStarted);

        assertTrue(output.contains("driver 1000"));
    }

    @Test
    void shouldStopTheGatewayFirstAndTheDriverLast()
    {
        final String script = "trap 'echo stopped; exit' TERM; echo READY now; while :; do read -t 0.02; done";
        supervise(script, script, script);
        pollUntil(supervisor::hasStarted);

        supervisor.close();

        assertEquals(List.of("redis stopped", "node stopped", "driver stopped"), output.subList(6, output.size()));
    }

    /** k0sproject/k0s#173. */
    @Test
    void shouldKillAServiceThatIgnoresTheSignal()
    {
        supervise(RUNS, "trap '' TERM; " + RUNS, RUNS);
        pollUntil(supervisor::hasStarted);

        supervisor.stop(100);

        assertTrue(problems.contains("WARNING the service node has not stopped within 100ms, and is killed"), problems::toString);
    }
}
