package io.belay.bench.engine;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import com.sun.management.ThreadMXBean;
import io.belay.bench.load.LoadException;
import io.belay.bench.process.ChildMain;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.ParentGuard;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.result.BenchJson;
import io.belay.runner.Replica;
import io.belay.runner.Role;
import io.belay.support.child.ChildProcess;

/** Runs a replica of the {@link CounterMachine} in a separate process, which responds to each request line with a number. */
public final class ReplicaProcess
{
    private static final String RESULT_PREFIX = "RESULT ";
    private static final long CHECK_INTERVAL_MS = 1000;
    /** Only the snapshots that the benchmark requests may run during a measurement. */
    private static final Duration SNAPSHOT_INTERVAL = Duration.ofDays(7);

    private final RunProcesses processes;
    private final ChildProcess child;

    enum Request
    {
        /** Returns 1 at the primary, and otherwise 0. */
        IS_PRIMARY,
        /** Returns the counter. */
        COUNT,
        /** Returns the bytes that the replica's thread has allocated so far. */
        ALLOCATED,
        /** Enlarges the snapshots by the argument's number of bytes. */
        PAD,
        /** Takes a snapshot, and returns its txid when the owner has stored it. */
        SNAPSHOT
    }

    /** The parameters of the process. */
    record Spec(String driverDirectory, String node, String market, String temporaryDirectory)
    {
    }

    /** Launches the process without waiting for it. It stops with the cluster. */
    ReplicaProcess(final LocalCluster cluster, final String node, final JavaCommand java) throws RunException, IOException
    {
        processes = cluster.processes();
        child = cluster.launchMain(name(node), java, ReplicaProcess.class, new Spec(cluster.directories().aeron().toString(),
            node, EngineSystem.MARKET, Files.createDirectories(cluster.directories().data()).toString()));
    }

    /** Returns the process name of a node's replica. */
    static String name(final String node)
    {
        return "replica-" + node;
    }

    void awaitReady() throws RunException
    {
        processes.awaitLine(child, ChildMain.READY, 2 * EngineSystem.TIMEOUT_NS);
    }

    long request(final Request request) throws RunException
    {
        return request(request, 0);
    }

    long request(final Request request, final int argument) throws RunException
    {
        send(request, argument);

        return Long.parseLong(processes.awaitLine(child, RESULT_PREFIX, EngineSystem.TIMEOUT_NS));
    }

    /** Sends a request without waiting. Call {@link #pollResult} until it has completed. */
    void send(final Request request, final int argument)
    {
        child.writeLine(request + " " + argument);
    }

    /** Returns whether the last request has completed, without blocking. */
    boolean pollResult() throws RunException, InterruptedException
    {
        final String line = child.nextLine(0);
        if (ChildProcess.END.equals(line))
        {
            child.awaitExit(CHECK_INTERVAL_MS);
            processes.requireAlive(child);
            throw new LoadException(child.name() + " has closed its output: " + child.lastOutput());
        }

        return null != line && line.startsWith(RESULT_PREFIX);
    }

    public static void main(final String[] args) throws InterruptedException
    {
        final Spec spec = BenchJson.ofLine(args[0], Spec.class);
        ChildMain.run((parent) -> serve(spec, parent));
    }

    private static void serve(final Spec spec, final ParentGuard parent) throws InterruptedException
    {
        // The standby must not take over merely because a loaded machine has starved the primary.
        final Replica.Context context = new Replica.Context().aeronDirectoryName(spec.driverDirectory()).node(spec.node())
            .market(spec.market()).temporaryDirectory(Path.of(spec.temporaryDirectory())).takeoverAfter(Duration.ZERO)
            .snapshotEvery(Long.MAX_VALUE).snapshotInterval(SNAPSHOT_INTERVAL)
            .connectTimeout(Duration.ofNanos(EngineSystem.TIMEOUT_NS));
        final CounterMachine machine = new CounterMachine();
        try (Replica replica = Replica.start(context, machine))
        {
            final long threadId = replica.query(() -> Thread.currentThread().threadId()).join();
            System.out.println(ChildMain.READY);
            while (Role.STOPPED != replica.role())
            {
                final String line = parent.line(CHECK_INTERVAL_MS);
                if (null != line)
                {
                    System.out.println(RESULT_PREFIX + answer(line, replica, machine, threadId));
                }
            }

            replica.join();
        }
    }

    private static long answer(final String line, final Replica replica, final CounterMachine machine, final long threadId)
    {
        final String[] words = line.split(" ", -1);

        return switch (Request.valueOf(words[0]))
        {
            case IS_PRIMARY -> Role.PRIMARY == replica.role() ? 1 : 0;
            case COUNT -> replica.query(machine::count).join();
            case ALLOCATED -> ManagementFactory.getPlatformMXBean(ThreadMXBean.class).getThreadAllocatedBytes(threadId);
            case SNAPSHOT -> replica.snapshot().join();
            case PAD ->
            {
                machine.pad(Integer.parseInt(words[1]));
                yield 0;
            }
        };
    }
}
