package io.belay.site;

import io.belay.crash.SystemProgram;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/**
 * Lets the processes of all machines share the CPUs of one. A real machine has idle time for the services that run at a low
 * priority, but here the other machines would take it. Linux may also give each service the same share, although a node has far
 * more threads than the others. If the kernel refuses a change, the test only runs more slowly.
 */
final class CpuSharing
{
    static final boolean HAS_FEW_CORES = Runtime.getRuntime().availableProcessors() < 8;

    /** On few cores, the wake-ups of some hundred idle threads must be combined. This adds to every latency. */
    private static final String TIMER_SLACK_NS = "8000000";
    /** A process sets its own timer slack while it starts. Later threads inherit theirs. */
    private static final int START_SECONDS = 45;
    private static final Map<String, Integer> NICE_BY_COMMAND =
        Map.of("node", -15, "coordinator", -12, "cluster", -12, "driver", -8, "kv", -7);
    private static final int DEFAULT_NICE = -5;
    private static final int CLIENTS_NICE = -10;

    private final Timeline timeline;
    private final Map<ProcessHandle, Integer> ages = new HashMap<>();

    CpuSharing(final Timeline timeline)
    {
        this.timeline = timeline;
    }

    void run() throws InterruptedException
    {
        final long ownPid = ProcessHandle.current().pid();
        setPriority(ownPid, CLIENTS_NICE);
        while (true)
        {
            setTimerSlack(ownPid);
            ProcessHandle.current().descendants().forEach(this::adjust);
            ages.keySet().removeIf((process) -> !process.isAlive());
            TimeUnit.SECONDS.sleep(1);
        }
    }

    private void adjust(final ProcessHandle process)
    {
        if (!ages.containsKey(process))
        {
            final ProcessHandle.Info info = process.info();
            sessionNice(info.command().orElse(""), info.commandLine().orElse("")).ifPresent((nice) ->
            {
                ages.put(process, 0);
                setPriority(process.pid(), nice);
            });
        }

        if (ages.containsKey(process) && ages.merge(process, 1, Integer::sum) < START_SECONDS)
        {
            setTimerSlack(process.pid());
        }
    }

    /**
     * Returns nothing if it is too early to tell. Until it has become a JVM, a process is the launcher, which still changes the
     * priority. During the exec, Linux shows the new program before its command line.
     */
    static OptionalInt sessionNice(final String program, final String commandLine)
    {
        if (!program.matches(".*/(java|prometheus)") || commandLine.isEmpty())
        {
            return OptionalInt.empty();
        }

        final String command = commandLine.replaceFirst(".*/belay\\.jar (\\w+).*", "$1");

        return OptionalInt.of(NICE_BY_COMMAND.getOrDefault(command, DEFAULT_NICE));
    }

    /** Each process of the test leads its own session and process group. */
    private void setPriority(final long pid, final int sessionNice)
    {
        try
        {
            SystemProgram.run("sh", "-ec", "renice 0 -g $0; echo $1 >/proc/$0/autogroup", Long.toString(pid),
                Integer.toString(sessionNice));
        }
        catch (final IOException ex)
        {
            timeline.log("test", ex.getMessage());
        }
    }

    private static void setTimerSlack(final long pid)
    {
        final String[] threads = new File("/proc/" + pid + "/task").list();
        try
        {
            for (int i = 0; null != threads && i < threads.length; i++)
            {
                Files.writeString(Path.of("/proc", threads[i], "timerslack_ns"), TIMER_SLACK_NS);
            }
        }
        catch (final IOException ignore)
        {
            // A thread has exited. The next call handles the others.
        }
    }
}
