package io.belay.support.process;

import io.belay.support.thread.Daemons;

import java.io.FileDescriptor;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.reflect.Method;

/**
 * Detects that the process reading standard output has closed the pipe before the command finished, as {@code head} does.
 */
public final class OutputPipeMonitor
{
    private static final int POLLERR = 0x8;
    private static final int POLLHUP = 0x10;
    private static final int NO_EVENTS = 0;
    /** The thread sleeps between polls, because an exiting JVM waits 300 ms for a thread that is blocked in a system call. */
    private static final long POLL_INTERVAL_MS = 100;
    private static final String BROKEN_PIPE = "Broken pipe";
    private static final long EXIT_DELAY_MS = 300;

    private static volatile boolean isClosed;

    private OutputPipeMonitor()
    {
    }

    /**
     * Starts a thread that exits the process with status 141 when the pipe is closed, even if nothing is being written. Shutdown
     * hooks run, as for Ctrl-C. If the JVM does not allow polling the pipe, only a failed write detects the closure.
     */
    public static void exitWhenClosed()
    {
        Daemons.create("belay-output-reader", OutputPipeMonitor::watch).start();
    }

    private static void watch() throws InterruptedException
    {
        try
        {
            int events = 0;
            while (0 == events)
            {
                Thread.sleep(POLL_INTERVAL_MS);
                events = poll();
            }

            // Let a command that is about to finish exit with its own status: grep -q closes the pipe at its first match.
            Thread.sleep(EXIT_DELAY_MS);
            isClosed = 0 != (events & (POLLERR | POLLHUP));
        }
        catch (final ReflectiveOperationException | RuntimeException ex)
        {
            return; // A different JDK, or one started without --add-opens for the package.
        }

        if (isClosed)
        {
            System.exit(ExitCode.OUTPUT_CLOSED);
        }
    }

    /**
     * Returns the events of standard output without blocking. Uses reflection, because Java exposes poll(2) only for channels.
     */
    private static int poll() throws ReflectiveOperationException
    {
        final Method poll = Class.forName("sun.nio.ch.Net")
            .getDeclaredMethod("poll", FileDescriptor.class, int.class, long.class);
        poll.setAccessible(true);

        return (int)poll.invoke(null, FileDescriptor.out, NO_EVENTS, 0L);
    }

    /** Returns whether a write failed because the pipe is closed. The error message alone is not enough, as it is localised. */
    public static boolean isClosed(final IOException failure)
    {
        try
        {
            return BROKEN_PIPE.equals(failure.getMessage()) || 0 != (poll() & (POLLERR | POLLHUP));
        }
        catch (final ReflectiveOperationException | RuntimeException ex)
        {
            return false; // The pipe cannot be polled in this JVM.
        }
    }

    /**
     * Returns whether the monitoring thread has detected that the pipe is closed.
     */
    public static boolean isClosed()
    {
        return isClosed;
    }

    /**
     * Flushes the writer, because only an actual write can fail, and checks for a closed pipe.
     *
     * @param out a writer on standard output.
     * @return whether the pipe is closed or a write has failed.
     */
    public static boolean isClosed(final PrintWriter out)
    {
        // System.out swallows errors, so a writer that wraps it may not see them.
        return out.checkError() || System.out.checkError() || isClosed;
    }
}
