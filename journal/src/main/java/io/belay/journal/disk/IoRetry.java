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
 * {@link #errorMessage()}.
 */
public final class IoRetry
{
    /** Minimum delay between two attempts. */
    public static final long WAIT_MS = 1_000;
    /**
     * The delay grows by one second for each multiple of this that the failed attempt had written, to limit the load on the disk.
     */
    private static final long WASTED_BYTES_PER_SECOND = 4 << 20;

    private final EpochClock clock;
    private volatile String errorMessage;
    private long lastFailureMs;
    private long waitMs;

    /** One step of the work. */
    @FunctionalInterface
    public interface Step
    {
        /** Runs the step, and returns whether it did any work, in which case more may remain. */
        boolean run() throws IOException;
    }

    public IoRetry(final EpochClock clock)
    {
        this.clock = clock;
    }

    /** Returns the error message of the first failed attempt, or null if the work is not failing. */
    public String errorMessage()
    {
        return errorMessage;
    }

    /** Returns whether the retry delay is still running. Setting the clock, in either direction, ends the delay. */
    public boolean isBackingOff()
    {
        return null != errorMessage && Math.abs(clock.time() - lastFailureMs) < waitMs;
    }

    /** Records a failed attempt, and the number of bytes that it wrote before it failed. */
    public void onFailure(final IOException cause, final long wastedBytes)
    {
        if (cause instanceof ClosedByInterruptException)
        {
            return; // The thread was interrupted for shutdown; this is not a disk failure.
        }

        if (null == errorMessage)
        {
            errorMessage = cause instanceof FileSystemException ? cause.toString() : String.valueOf(cause.getMessage());
        }

        lastFailureMs = clock.time();
        waitMs = WAIT_MS + 1_000 * wastedBytes / WASTED_BYTES_PER_SECOND;
    }

    /** Clears the failure, because the work has been completed. */
    public void onSuccess()
    {
        errorMessage = null;
    }

    /**
     * Runs a step unless the retry delay is still running, and returns whether the step did any work. A failure is cleared only
     * when no work remains, not by the first successful step, because a later step may hit the same error again.
     */
    public boolean attempt(final Step step)
    {
        if (isBackingOff())
        {
            return false;
        }

        try
        {
            if (step.run())
            {
                return true;
            }

            onSuccess();
        }
        catch (final IOException ex)
        {
            onFailure(ex, 0);
        }
        catch (final UncheckedIOException ex)
        {
            onFailure(ex.getCause(), 0);
        }

        return false;
    }
}
