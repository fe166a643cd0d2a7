package io.belay.site;

import io.belay.bench.network.Host;
import io.belay.crash.FaultControl;
import io.belay.crash.PowerCut;
import io.belay.support.child.ChildProcess;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A server of the site: its disk, its clock, {@code belay up}, and the user's programs that run beside it. */
final class Machine
{
    static final String DRIVER_DIRECTORY = "/dev/shm/belay";

    private static final Pattern SERVICE_START = Pattern.compile("(\\w+) +\\| starting with pid (\\d+)");
    private static final String UP = "up";
    private static final String NODE = "node";

    private final Shell shell;
    private final FaultControl clock;
    private final Timeline timeline;
    private final Map<String, Supplier<List<String>>> programs = new LinkedHashMap<>();
    private final Map<String, ChildProcess> running = new ConcurrentHashMap<>();
    private final Map<String, Long> servicePids = new ConcurrentHashMap<>();
    private final CommandClient commands = new CommandClient(() -> running.get(Site.ENGINE));
    private volatile String nodeName;
    private int nodeId;
    private volatile boolean hasNodeStarted;

    Machine(final Shell shell, final int nodeId, final FaultControl clock, final Timeline timeline)
    {
        this.shell = shell;
        this.nodeId = nodeId;
        nodeName = shell.host().name();
        this.clock = clock;
        this.timeline = timeline;
        host().mountDisk(disk());
        host().run("mount -o remount,size=2g /dev/shm");
    }

    /** Returns the name in the configuration, which is that of the host until the machine is replaced. */
    String name()
    {
        return nodeName;
    }

    int nodeId()
    {
        return nodeId;
    }

    void rename(final String name, final int id)
    {
        nodeName = name;
        nodeId = id;
    }

    CommandClient commands()
    {
        return commands;
    }

    Shell shell()
    {
        return shell;
    }

    Host host()
    {
        return shell.host();
    }

    Path disk()
    {
        return shell.home().resolve("disk");
    }

    Path dataDirectory()
    {
        return disk().resolve("data");
    }

    /** Returns the path through which this process reaches the node's journal. */
    Path journal()
    {
        return host().resolve(dataDirectory().resolve("journal"));
    }

    void setClockOffset(final int seconds) throws IOException
    {
        clock.clockOffsetNs(TimeUnit.SECONDS.toNanos(seconds));
        final long earliest = Instant.now().getEpochSecond() + seconds;
        final long shown = Long.parseLong(shell.run("date", "+%s"));
        if (shown < earliest || shown > Instant.now().getEpochSecond() + seconds)
        {
            throw new IOException("the clock of " + name() + " could not be set: LD_PRELOAD has no effect");
        }
    }

    /** Adds or replaces a program that starts with the machine. */
    void install(final String name, final Supplier<List<String>> command)
    {
        programs.put(name, command);
    }

    void start() throws IOException, InterruptedException
    {
        launchServices();
        awaitServices();
        startPrograms();
    }

    void launchServices() throws IOException
    {
        running.put(UP, shell.start(UP, shell.installation().belay(
            List.of(UP, shell.configFile(SiteSetup.CONFIGURATION).toString(), "--dir", dataDirectory().toString())),
            this::onSupervisorLine));
    }

    private void onSupervisorLine(final String line)
    {
        if (line.contains("| started: node="))
        {
            hasNodeStarted = true;
        }

        final Matcher start = SERVICE_START.matcher(line);
        if (start.find() && null != servicePids.put(start.group(1), Long.parseLong(start.group(2))))
        {
            timeline.fail(Check.RECOVERY, "the service " + start.group(1) + " on " + name() + " has exited unexpectedly");
        }
    }

    /** Launches a service without {@code belay up}. Stop it with {@link #stopProgram}. */
    void launchService(final String name, final List<String> command) throws IOException
    {
        running.put(name, shell.start(name, command, commands::onOutputLine));
    }

    void awaitServices() throws IOException, InterruptedException
    {
        for (final ChildProcess process : running.values())
        {
            if (!process.awaitReady(Wait.TIMEOUT_MS))
            {
                throw new IOException(process.name() + " is not ready: " + process.lastOutput());
            }
        }
    }

    private void startPrograms() throws IOException
    {
        for (final String name : programs.keySet())
        {
            startProgram(name);
        }
    }

    void startProgram(final String name) throws IOException
    {
        launchService(name, programs.get(name).get());
    }

    boolean isReady()
    {
        return running.values().stream().allMatch((program) -> program.isAlive() && program.isReady());
    }

    /** Returns whether a program has been launched, and is still starting. Any thread may call it. */
    boolean isStarting(final String name)
    {
        final ChildProcess program = running.get(name);

        return null != program && program.isAlive() && !program.isReady();
    }

    /** Reports the programs that have exited, and starts them again, as a user's supervisor would. */
    void restartExitedPrograms() throws IOException
    {
        for (final String name : programs.keySet())
        {
            final ChildProcess program = running.get(name);
            if (null != program && !program.isAlive())
            {
                timeline.fail(Check.RECOVERY, program.name() + " has exited unexpectedly: " + program.lastOutput());
                program.close();
                startProgram(name);
            }
        }
    }

    /** Sends SIGTERM, and waits for the exit. */
    void stopProgram(final String name) throws IOException, InterruptedException
    {
        try (ChildProcess program = running.remove(name))
        {
            ProcessHandle.of(program.pid()).ifPresent(ProcessHandle::destroy);
            if (!program.awaitExit(Wait.TIMEOUT_MS))
            {
                throw new IOException(program.name() + " has not stopped after SIGTERM");
            }
        }
    }

    void stopPrograms() throws IOException, InterruptedException
    {
        for (final String name : programs.keySet())
        {
            stopProgram(name);
        }
    }

    void stop() throws IOException, InterruptedException
    {
        stopPrograms();
        stopProgram(UP);
        servicePids.clear();
    }

    List<String> services()
    {
        return servicePids.keySet().stream().sorted().toList();
    }

    /** Sends a signal to a service, and waits until {@code belay up} has started it again. */
    void restartService(final String service, final String signal) throws IOException, InterruptedException
    {
        // 'belay serve' exits when it loses its media driver. The other services reconnect.
        final List<String> exiting = "driver".equals(service) ? List.of(service, "serve") : List.of(service);
        final long pid = servicePids.get(service);
        exiting.forEach(servicePids::remove);
        host().run("kill -s $1 $2", signal, pid);
        Wait.require(() -> servicePids.keySet().containsAll(exiting), () -> "'belay up' has not restarted " + exiting);
    }

    /** Stops the node gracefully, and waits until it is ready again. */
    void restartNode() throws IOException, InterruptedException
    {
        hasNodeStarted = false;
        restartService(NODE, "TERM");
        Wait.require(() -> hasNodeStarted, () -> "the node on " + name() + " has not started again");
    }

    /** Suspends the node's process, or lets it continue. */
    void freezeNode(final boolean isFrozen)
    {
        host().run("kill -s $1 $2", isFrozen ? "STOP" : "CONT", servicePids.get(NODE));
    }

    /** Kills all processes, and loses the shared memory and whatever was not fsynced. */
    void cutPower() throws IOException, InterruptedException
    {
        final List<ProcessHandle> processes = pids().values().stream().flatMap((pid) -> ProcessHandle.of(pid).stream()).toList();
        host().run("kill -s STOP \"$@\" || :", pids().values().toArray());
        // Only the disk has this file, so the power cut can never hit the file system under the mount point.
        host().run("mountpoint \"$1\"; touch \"$1/power-switch\"", disk());
        PowerCut.of(List.of(host().resolve(disk().resolve("power-switch"))));
        processes.forEach(ProcessHandle::destroyForcibly);
        running.values().forEach(ChildProcess::close);
        running.clear();
        servicePids.clear();
        // The open descriptor keeps the loop device attached. The disk is busy until the last process has exited.
        host().run("""
            device=$(findmnt -no SOURCE "$1")
            exec 3<"$device"
            timeout 60 sh -c 'until umount "$0"; do sleep 0.1; done' "$1"
            mount "$device" "$1"
            find /dev/shm -mindepth 1 -maxdepth 1 ! -path "$2" -exec rm -rf {} +
            """, disk(), host().aeronDirectory().getParent());
    }

    void replaceDisk()
    {
        host().run("umount -l \"$1\"", disk());
        host().mountDisk(disk());
    }

    /** Returns the pids of the supervisor, the services and the programs, by their names. Any thread may call it. */
    Map<String, Long> pids()
    {
        final Map<String, Long> pids = new TreeMap<>(servicePids);
        running.forEach((name, program) -> pids.put(name, program.pid()));

        return pids;
    }
}
