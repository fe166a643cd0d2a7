package io.belay.support.process;

import io.belay.support.thread.Daemons;

import java.io.FileDescriptor;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.reflect.Method;

/**
 * Whoever reads standard output. It may go before the command has ended, as {@code head} does.
 */
public final class OutputReader
{
    private static final int POLLERR = 0x8;
    private static final int POLLHUP = 0x10;
    private static final int NO_EVENTS = 0;
    private static final long NO_END = -1;
    private static final String BROKEN_PIPE = "Broken pipe";
    private static final long FAREWELL_MS = 300;

    private static volatile boolean isGone;

    private OutputReader()
    {
    }

    /**
     * Ends this process with exit code 141 when the reader goes, also while there is nothing to write: as Ctrl-C would,
     * so that whoever has to clean up does. Where the machine cannot tell, only a write notices.
     */
    public static void endProcessWithIt()
    {
        Daemons.create("belay-output-reader", OutputReader::watch).start();
    }

    private static void watch() throws InterruptedException
    {
        try
        {
            int events = 0;
            while (0 == events)
            {
                events = poll(NO_END);
            }

            // A command that is about to end anyway does so with its own code: grep -q goes as soon as it has found a line.
            Thread.sleep(FAREWELL_MS);
            isGone = 0 != (events & (POLLERR | POLLHUP));
        }
        catch (final ReflectiveOperationException | RuntimeException ex)
        {
            return; // Another Java, or one that was not told to open the package.
        }

        if (isGone)
        {
            System.exit(ExitCode.OUTPUT_CLOSED);
        }
    }

    /** Sleeps until the other end is closed, or for so long. Java has poll(2) for its own channels only. */
    private static int poll(final long timeoutMs) throws ReflectiveOperationException
    {
        final Method poll = Class.forName("sun.nio.ch.Net")
            .getDeclaredMethod("poll", FileDescriptor.class, int.class, long.class);
        poll.setAccessible(true);

        return (int)poll.invoke(null, FileDescriptor.out, NO_EVENTS, timeoutMs);
    }

    /** Whether that is why a write has failed. The system's own words for it depend on its language. */
    public static boolean isGone(final IOException failure)
    {
        try
        {
            return BROKEN_PIPE.equals(failure.getMessage()) || 0 != (poll(0) & (POLLERR | POLLHUP));
        }
        catch (final ReflectiveOperationException | RuntimeException ex)
        {
            return false; // As in the thread above.
        }
    }

    /**
     * @return whether it was seen that nobody reads standard output any more.
     */
    public static boolean isGone()
    {
        return isGone;
    }

    /**
     * Flushes, for what is not written finds no reader missing.
     *
     * @param out that writes to standard output.
     * @return whether nobody reads it any more.
     */
    public static boolean isGone(final PrintWriter out)
    {
        // A writer around standard output may hide what that has swallowed.
        return out.checkError() || System.out.checkError() || isGone;
    }
}
