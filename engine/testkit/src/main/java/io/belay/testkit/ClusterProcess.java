package io.belay.testkit;

import io.belay.support.child.ChildProcess;
import io.belay.support.child.Jvm;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The media driver or a node of a {@link TestCluster}: its current process, and the output of all its processes so far. */
final class ClusterProcess
{
    static final String READY = "READY";

    private static final int LAST_LINES = 30;

    private final String name;
    private final Path directory;
    private final List<String> command;
    private final List<String> lines = new ArrayList<>();
    private ChildProcess child;
    private int startCount;
    private State state = State.KILLED;

    /** What the test has last done to the process. */
    enum State
    {
        RUNNING, PAUSED, KILLED
    }

    ClusterProcess(final String name, final Path directory, final Class<?> main, final String... arguments)
    {
        this.name = name;
        this.directory = directory;
        command = Jvm.small(main, arguments);
        command.add(1, "-Dchronicle.analytics.disable=true");
    }

    String name()
    {
        return name;
    }

    State state()
    {
        return state;
    }

    boolean isRunning()
    {
        return State.RUNNING == state;
    }

    /** Returns the process that was started last, or null. */
    ChildProcess child()
    {
        return child;
    }

    void start() throws IOException
    {
        startCount++;
        child = ChildProcess.start(name, command, READY, directory.resolve(name + "-" + startCount + ".log"), this::onLine);
        state = State.RUNNING;
    }

    void pause() throws IOException, InterruptedException
    {
        child.signal("STOP");
        state = State.PAUSED;
    }

    void resume() throws IOException, InterruptedException
    {
        child.signal("CONT");
        state = State.RUNNING;
    }

    /** Sends SIGKILL, and waits until the process has exited and its log file is complete. */
    void kill(final long timeoutMs) throws IOException, InterruptedException
    {
        state = State.KILLED;
        if (null != child)
        {
            child.kill();
            if (!child.awaitExit(timeoutMs))
            {
                throw new IOException(name + " (pid " + child.pid() + ") is still running after kill -9");
            }
        }
    }

    private synchronized void onLine(final String line)
    {
        lines.add(line);
    }

    synchronized String log()
    {
        return String.join("\n", lines);
    }

    synchronized String lastLines()
    {
        return String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()));
    }
}
