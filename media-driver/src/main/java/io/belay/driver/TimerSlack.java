package io.belay.driver;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import io.belay.support.api.Internal;

/**
 * Reads and sets a thread's timer slack: the time by which the kernel may delay its wake-ups, 50 µs by default. With the default,
 * the shortest park takes 55 µs. With a slack of 1 ns it takes 4 µs.
 */
@Internal
public final class TimerSlack
{
    private static final Path THREAD_LINK = Path.of("/proc/thread-self");

    private TimerSlack()
    {
    }

    /**
     * Sets the timer slack of the calling thread. Threads that it starts afterwards inherit the value.
     *
     * @param slackNs the slack in nanoseconds; 0 restores the default.
     * @return false if the system does not support or permit the change. The only consequence is that parks take longer.
     */
    public static boolean setNs(final long slackNs)
    {
        try
        {
            Files.write(slackFile(), Long.toString(slackNs).getBytes(StandardCharsets.US_ASCII));

            return true;
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    /** Returns the timer slack of the calling thread in nanoseconds, or -1 if it cannot be read. */
    public static long ns()
    {
        try
        {
            return Long.parseLong(Files.readString(slackFile(), StandardCharsets.US_ASCII).trim());
        }
        catch (final IOException ex)
        {
            return -1;
        }
    }

    /** Returns the calling thread's file. The link points to {@code <pid>/task/<tid>}, but the file is in {@code /proc/<tid>}. */
    private static Path slackFile() throws IOException
    {
        return Path.of("/proc", Files.readSymbolicLink(THREAD_LINK).getFileName().toString(), "timerslack_ns");
    }
}
