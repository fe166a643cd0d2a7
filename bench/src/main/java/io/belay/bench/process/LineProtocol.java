package io.belay.bench.process;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.bench.load.LoadException;
import io.belay.support.child.ChildProcess;

/**
 * The parent's side of the exchange with a {@link ChildMain} or a shell, which reply with lines that begin with a keyword. Every
 * failure is a {@link LoadException}.
 */
public final class LineProtocol
{
    /** The prefix of the line in which a child process reports why it failed. */
    public static final String FAILED = "FAILED ";

    private static final long TASK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private LineProtocol()
    {
    }

    /** Starts a process whose output lines are queued for {@link #await}. The caller closes the process. */
    public static ChildProcess start(final String name, final List<String> command)
    {
        try
        {
            return ChildProcess.start(name, command, ChildProcess.END, null, null);
        }
        catch (final IOException ex)
        {
            throw new LoadException("cannot start " + name + ": " + ex.getMessage(), ex);
        }
    }

    /** Starts another class with the Java, the flags and the class path of this process. */
    public static ChildProcess start(final String name, final Class<?> main, final List<String> arguments)
    {
        return start(name, JavaCommand.ofThisProcess().running(main, arguments));
    }

    /**
     * Skips lines until one has the prefix, and returns the rest of that line.
     *
     * @throws LoadException if the process reports a failure, exits, or prints no such line in time.
     */
    public static String await(final ChildProcess child, final String prefix, final long timeoutNs)
    {
        return await(child, prefix, timeoutNs, () -> { });
    }

    /** Like the other method, and runs a task every 100 ms while the process prints nothing. */
    public static String await(final ChildProcess child, final String prefix, final long timeoutNs, final Runnable task)
    {
        final long deadlineNs = System.nanoTime() + timeoutNs;
        try
        {
            for (String line = nextLine(child, deadlineNs, task); null != line; line = nextLine(child, deadlineNs, task))
            {
                if (line.startsWith(prefix))
                {
                    return line.substring(prefix.length()).strip();
                }

                if (line.startsWith(FAILED))
                {
                    throw new LoadException(child.name() + ": " + line.substring(FAILED.length()));
                }

                if (ChildProcess.END.equals(line))
                {
                    throw new LoadException(child.name() + " exited unexpectedly" + lastOutput(child));
                }
            }
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            throw new LoadException("interrupted while waiting for " + child.name(), ex);
        }

        throw new LoadException(child.name() + " did not print " + prefix.strip() + " within " +
            TimeUnit.NANOSECONDS.toSeconds(timeoutNs) + " s" + lastOutput(child));
    }

    private static String nextLine(final ChildProcess child, final long deadlineNs, final Runnable task)
        throws InterruptedException
    {
        while (true)
        {
            final long remainingNs = deadlineNs - System.nanoTime();
            final String line = child.nextLine(Math.min(remainingNs, TASK_INTERVAL_NS));
            if (null != line || remainingNs <= TASK_INTERVAL_NS)
            {
                return line;
            }

            task.run();
        }
    }

    private static String lastOutput(final ChildProcess child)
    {
        final String output = child.lastOutput();

        return "; last output: " + (output.isEmpty() ? "none" : output.replace(System.lineSeparator(), " | "));
    }
}
