package io.belay.bench.process;

import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.LoadException;
import io.belay.bench.result.BenchJson;
import io.belay.node.cli.ExitCodes;
import io.belay.support.child.ChildProcess;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The child processes of one run. They exit when this object is closed, and also if this process dies for any reason.
 */
public final class RunProcesses implements AutoCloseable
{
    /** A listener that discards all output lines. */
    public static final Consumer<String> IGNORE = (line) ->
    {
    };

    /** The JVM flags that {@code launch.sh} adds for monitoring commands. {@code ScriptsTest} checks that the two agree. */
    public static final List<String> MONITORING_FLAGS = List.of("-Xms16m", "-XX:TieredStopAtLevel=1");

    /** The JVM flags that {@code launch.sh} adds for {@code files add}. */
    public static final List<String> FILES_ADD_FLAGS = List.of(
        "-XX:Tier4InvocationThreshold=500000", "-XX:Tier4MinInvocationThreshold=500000", "-XX:Tier4BackEdgeThreshold=5000000");

    /** The JVM flags that {@code launch.sh} adds for {@code node}. */
    public static final List<String> NODE_FLAGS = List.of("-Xmn4m");

    /** The JVM flags that {@code launch.sh} adds for {@code redis}. */
    public static final List<String> REDIS_FLAGS = List.of("-Xmn64m");

    /**
     * Replaces the shell with the program in its arguments, and leaves a subshell that kills the program when standard input
     * closes.
     */
    private static final String GUARD_SCRIPT = """
        exec 3<&0
        { read -r line <&3; kill -s KILL $$; } >/dev/null 2>&1 &
        exec "$@" </dev/null 3<&-
        """;

    private static final String NICE = "nice";
    private static final List<String> MONITORING_PREFIX = List.of(NICE, "-n", "19");
    private static final List<String> BACKGROUND_PREFIX = List.of(NICE, "-n", "10");
    /** A node with encrypted links warms its cipher up first, which is slow on a busy machine. */
    private static final long READY_TIMEOUT_MS = 120_000;
    /** Beside eight busy threads on two cores, a process at nice 10 gets 3 % of a core, and its JVM needs a minute to start. */
    private static final long LOW_PRIORITY_READY_TIMEOUT_MS = 5 * READY_TIMEOUT_MS;

    private final JavaCommand java;
    private final RunDirectories directories;
    private final List<ChildProcess> children = new ArrayList<>();
    private final Set<ChildProcess> lowPriorityChildren = ConcurrentHashMap.newKeySet();
    private Pauser pauser;
    private boolean isClosed;

    /**
     * Creates an empty process group.
     *
     * @param java        the command with which the processes are started.
     * @param directories the directories of the run.
     */
    public RunProcesses(final JavaCommand java, final RunDirectories directories)
    {
        this.java = java;
        this.directories = directories;
    }

    /** Starts a {@code belay} command. A service is ready when it prints its READY line. */
    public ChildProcess start(final String name, final List<String> command) throws RunException
    {
        return start(name, command, ChildMain.READY, IGNORE);
    }

    /**
     * Starts a service.
     *
     * @param prefix    a program with its arguments that executes the service's command line, or an empty list.
     * @param hasDriver whether it has a media driver. If this process dies, it then deletes the run's shared memory directory.
     */
    ChildProcess startService(final String name, final List<String> prefix, final List<String> command, final boolean hasDriver)
        throws RunException
    {
        final JavaCommand own = "node".equals(command.get(0)) ? java.withLauncherFlags(NODE_FLAGS) : java;
        final List<String> commandLine = new ArrayList<>(prefix);
        commandLine.addAll(hasDriver ? own.asChild(command, directories.shared()) : own.asChild(command));

        return startProcess(name, commandLine, ChildMain.READY, IGNORE);
    }

    /**
     * Starts a {@code belay} command.
     *
     * @param name        the process name, for messages and the log file.
     * @param command     the arguments of {@code belay}.
     * @param readyPrefix the prefix of the line with which the process reports that it is ready.
     * @param listener    receives each output line, on a separate thread.
     * @return the process.
     * @throws RunException if the process cannot be started.
     */
    public ChildProcess start(
        final String name, final List<String> command, final String readyPrefix, final Consumer<String> listener)
        throws RunException
    {
        return startProcess(name, java.asChild(command), readyPrefix, listener);
    }

    /** Starts a monitoring command such as {@code metrics}, with the priority and JVM flags that the launcher gives it. */
    public ChildProcess startMonitoring(final String name, final List<String> command) throws RunException
    {
        final List<String> commandLine = new ArrayList<>(MONITORING_PREFIX);
        commandLine.addAll(java.withoutClassArchive().withLauncherFlags(MONITORING_FLAGS).asChild(command));

        return startProcess(name, commandLine, ChildMain.READY, null);
    }

    /** Starts a {@code belay} command with the JVM flags that the launcher adds for it. */
    public ChildProcess startWithFlags(final String name, final List<String> flags, final List<String> command)
        throws RunException
    {
        return startProcess(name, java.withLauncherFlags(flags).asChild(command), ChildMain.READY, IGNORE);
    }

    /** Starts a background service such as {@code files run}, at the priority that the launcher gives it. */
    public ChildProcess startInBackground(final String name, final List<String> command) throws RunException
    {
        final List<String> commandLine = new ArrayList<>(BACKGROUND_PREFIX);
        commandLine.addAll(java.asChild(command));

        return startProcess(name, commandLine, ChildMain.READY, IGNORE);
    }

    /** Starts {@code belay redis} with the JVM flags that the launcher gives it. Its lines are kept for {@link #awaitLine}. */
    public ChildProcess startRedisGateway(final String name, final List<String> command) throws RunException
    {
        return startProcess(name, java.withLauncherFlags(REDIS_FLAGS).asChild(command), ChildMain.READY, null);
    }

    /**
     * Starts a program other than {@code belay}, which is killed if this process dies.
     *
     * @param command  the program and its arguments.
     * @param listener receives each output line, on a separate thread.
     */
    public ChildProcess startProgram(final String name, final List<String> command, final Consumer<String> listener)
        throws RunException
    {
        final List<String> commandLine = new ArrayList<>(List.of("sh", "-c", GUARD_SCRIPT, name));
        commandLine.addAll(command);

        return startProcess(name, commandLine, ChildProcess.END, listener);
    }

    private synchronized ChildProcess startProcess(
        final String name, final List<String> command, final String readyPrefix, final Consumer<String> listener)
        throws RunException
    {
        if (isClosed)
        {
            throw new RunException(ExitCodes.INTERNAL, "the run is shutting down");
        }

        try
        {
            final ChildProcess child =
                ChildProcess.start(name, command, readyPrefix, directories.log(name), listener);
            children.add(child);
            if (NICE.equals(command.get(0)))
            {
                lowPriorityChildren.add(child);
            }

            return child;
        }
        catch (final IOException ex)
        {
            throw new RunException(ExitCodes.PRECONDITION, "cannot start " + name + ": " + ex.getMessage(), ex);
        }
    }

    /** Returns the parameters for a load generator process of this run. */
    public ChildSpec spec(
        final String system, final int round, final String idle, final int bytes, final Map<String, String> options)
    {
        IoUtil.ensureDirectoryExists(directories.data().toFile(), "data");

        return new ChildSpec(system, round, idle, bytes, directories.data().toString(), directories.shared().toString(),
            options, pids());
    }

    /** Returns the ids of the running processes. */
    public synchronized List<Long> pids()
    {
        return children.stream().filter(ChildProcess::isAlive).map(ChildProcess::pid).toList();
    }

    /** Returns the ids of the running processes and of their descendants. */
    public List<Long> pidsWithDescendants()
    {
        return pids().stream().flatMap((pid) -> ProcessHandle.of(pid).stream())
            .flatMap((child) -> Stream.concat(Stream.of(child), child.descendants())).map(ProcessHandle::pid).toList();
    }

    /** Pauses all processes until {@link #resume} or {@link #close}. They need {@link Pauser#TIMEOUT_FLAGS}. */
    public synchronized void pause()
    {
        if (!isClosed)
        {
            pauser = null == pauser ? new Pauser() : pauser;
            pauser.pauseOnly(pidsWithDescendants());
        }
    }

    /** Resumes the processes if they are paused. */
    public synchronized void resume()
    {
        if (!isClosed && null != pauser)
        {
            pauser.pauseOnly(List.of());
        }
    }

    /** Starts a {@link ChildMain} process, and passes it an object as a JSON argument. */
    public ChildProcess startWithArgument(final String name, final List<String> command,
        final Object argument) throws RunException
    {
        final List<String> commandLine = new ArrayList<>(command);
        commandLine.add(BenchJson.line(argument));

        return startProcess(name, commandLine, ChildProcess.END, null);
    }

    /** Like {@link LineProtocol#await}, but a failure aborts the run with a {@link RunException}. */
    public String awaitLine(final ChildProcess child, final String prefix, final long timeoutNs) throws RunException
    {
        try
        {
            return LineProtocol.await(child, prefix, timeoutNs);
        }
        catch (final LoadException ex)
        {
            throw new RunException(
                ExitCodes.NOT_DURABLE, ex.getMessage() + "; the full output is in " + directories.log(child.name()), ex);
        }
    }

    /** Waits until a {@link ChildMain} process has exited, and returns its result. */
    public <T> T result(final ChildProcess child, final Class<T> type, final long timeoutNs)
        throws RunException, InterruptedException
    {
        final String line = awaitLine(child, ChildMain.DONE, timeoutNs);
        awaitDone(child, READY_TIMEOUT_MS);

        return BenchJson.ofLine(line, type);
    }

    /**
     * Waits until a process reports that it is ready.
     *
     * @param child the process.
     * @throws RunException if the process exits or is not ready in time.
     * @throws InterruptedException if this thread is interrupted.
     */
    public void awaitReady(final ChildProcess child) throws RunException, InterruptedException
    {
        final long timeoutMs = lowPriorityChildren.contains(child) ? LOW_PRIORITY_READY_TIMEOUT_MS : READY_TIMEOUT_MS;
        if (!child.awaitReady(timeoutMs))
        {
            if (child.awaitExit(1000))
            {
                throw unexpectedExit(child);
            }

            throw new RunException(ExitCodes.NOT_DURABLE, child.name() + " is not ready after " +
                timeoutMs / 1000 + " s; see " + directories.log(child.name()) + ", which ends with: " + child.lastOutput());
        }
    }

    /**
     * Waits until a process has exited successfully.
     *
     * @param child     the process.
     * @param timeoutMs the maximum time to wait.
     * @throws RunException if the process fails or does not exit in time.
     */
    public void awaitDone(final ChildProcess child, final long timeoutMs) throws RunException, InterruptedException
    {
        if (!child.awaitExit(timeoutMs))
        {
            throw new RunException(ExitCodes.INTERNAL, child.name() + " did not exit in time; see " +
                directories.log(child.name()));
        }

        if (ExitCodes.OK != child.exitCode())
        {
            throw unexpectedExit(child);
        }
    }

    /**
     * Checks that processes are still running.
     *
     * @param required the processes.
     * @throws RunException if one of them has exited.
     * @throws InterruptedException if this thread is interrupted.
     */
    public void requireAlive(final ChildProcess... required) throws RunException, InterruptedException
    {
        for (final ChildProcess child : required)
        {
            if (!child.isAlive())
            {
                child.awaitExit(1000);
                throw unexpectedExit(child);
            }
        }
    }

    /**
     * Returns the exception for a process that has exited unexpectedly, with its exit status and last output.
     */
    public RunException unexpectedExit(final ChildProcess child)
    {
        final int code = child.exitCode();
        final boolean isKnown = ExitCodes.USAGE == code || ExitCodes.CORRUPTION == code || ExitCodes.UNREACHABLE == code ||
            ExitCodes.NOT_DURABLE == code || ExitCodes.PRECONDITION == code;

        return new RunException(isKnown ? code : ExitCodes.INTERNAL, child.name() + " (pid " + child.pid() +
            ") exited with status " + code + "; the full output is in " + directories.log(child.name()) +
            "; last lines:" + System.lineSeparator() + child.lastOutput().indent(2).stripTrailing());
    }

    @Override
    public synchronized void close()
    {
        isClosed = true;
        CloseHelper.close(pauser);
        // Signal all processes at once, except the media driver. The driver was started first, and is stopped after its clients.
        for (int i = 1; i < children.size(); i++)
        {
            children.get(i).terminate();
        }

        for (int i = children.size() - 1; i >= 0; i--)
        {
            children.get(i).close();
        }
    }
}
