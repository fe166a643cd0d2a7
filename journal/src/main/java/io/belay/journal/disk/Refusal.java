package io.belay.journal.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.FileSystemException;

import org.agrona.concurrent.EpochClock;

/**
 * Tracks a recoverable I/O failure from the first failed attempt until the work succeeds, and schedules the retries.
 * <p>
 * This class is for work on which no acknowledged data depends. Such work is retried after every error, so the operating system's
 * message, which may be localized, is never interpreted. Only one thread at a time may make attempts; any thread may call
 * {@link #words()}.
 */
public final class Refusal
{
    /** Minimum delay between two attempts. */
    public static final long WAIT_MS = 1_000;
    /**
     * The delay grows by one second for each multiple of this that the failed attempt had written, to limit the load on the disk.
     */
    private static final long VAIN_BYTES_A_SECOND = 4 << 20;

    private final EpochClock clock;
    private volatile String words;
    private long lastMs;
    private long waitMs;

    /** One step of the work. */
    @FunctionalInterface
    public interface Step
    {
        /** Runs the step, and returns whether it did any work, in which case more may remain. */
        boolean run() throws IOException;
    }

    public Refusal(final EpochClock clock)
    {
        this.clock = clock;
    }

    /** Returns the error message of the first failed attempt, or null if the work is not failing. */
    public String words()
    {
        return words;
    }

    /** Returns whether the retry delay is still running. Setting the clock, in either direction, ends the delay. */
    public boolean isFresh()
    {
        return null != words && Math.abs(clock.time() - lastMs) < waitMs;
    }

    /** Records a failed attempt, and the number of bytes that it wrote before it failed. */
    public void begin(final IOException cause, final long bytesInVain)
    {
        if (cause instanceof ClosedByInterruptException)
        {
            return; // The thread was interrupted for shutdown; this is not a disk failure.
        }

        if (null == words)
        {
            words = cause instanceof FileSystemException ? cause.toString() : String.valueOf(cause.getMessage());
        }

        lastMs = clock.time();
        waitMs = WAIT_MS + 1_000 * bytesInVain / VAIN_BYTES_A_SECOND;
    }

    /** Clears the failure, because the work has been completed. */
    public void end()
    {
        words = null;
    }

    /**
     * Runs a step unless the retry delay is still running, and returns whether the step did any work. A failure is cleared only
     * when no work remains, not by the first successful step, because a later step may hit the same error again.
     */
    public boolean attempt(final Step step)
    {
        if (isFresh())
        {
            return false;
        }

        try
        {
            if (step.run())
            {
                return true;
            }

            end();
        }
        catch (final IOException ex)
        {
            begin(ex, 0);
        }
        catch (final UncheckedIOException ex)
        {
            begin(ex.getCause(), 0);
        }

        return false;
    }
}
