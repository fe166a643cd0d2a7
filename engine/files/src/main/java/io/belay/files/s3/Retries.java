package io.belay.files.s3;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

import io.belay.files.store.StoreUnavailableException;

/** Retries one operation, with exponential back-off and jitter. */
final class Retries
{
    private static final int COUNT_MAX = 3;

    private final Supplier<String> errorPrefix;
    private final long backOffMs;
    private int count;

    @FunctionalInterface
    interface Attempt<T>
    {
        T run() throws IOException;
    }

    /**
     * Creates the retry state for one operation.
     *
     * @param errorPrefix supplies the prefix of the error message that is used if all attempts fail.
     */
    Retries(final Supplier<String> errorPrefix, final long backOffMs)
    {
        this.errorPrefix = errorPrefix;
        this.backOffMs = backOffMs;
    }

    <T> T run(final Attempt<T> attempt) throws IOException
    {
        while (true)
        {
            try
            {
                return attempt.run();
            }
            catch (final RetryableException ex)
            {
                backOff(ex);
            }
        }
    }

    /** Sleeps until the next attempt is due, or throws if no attempts are left. */
    void backOff(final RetryableException failure) throws IOException
    {
        if (COUNT_MAX == count)
        {
            throw new StoreUnavailableException(errorPrefix.get() + " in " + (COUNT_MAX + 1) + " attempts: " +
                failure.getMessage() +
                "; check the server, the network and " + AwsEnvironment.ENDPOINT);
        }

        try
        {
            Thread.sleep(pauseMs(backOffMs, count++));
        }
        catch (final InterruptedException ex)
        {
            throw interrupted();
        }
    }

    /** Returns a random pause between half of the back-off and all of it, so that throttled clients do not retry in step. */
    static long pauseMs(final long backOffMs, final int earlierRetries)
    {
        final long limitMs = backOffMs << earlierRetries;

        return ThreadLocalRandom.current().nextLong(limitMs / 2, limitMs + 1);
    }

    /** Resets the retry count, because the operation has made progress. */
    void reset()
    {
        count = 0;
    }

    /** Returns the exception to throw on an interrupt, and sets the thread's interrupt status for the callers. */
    static InterruptedIOException interrupted()
    {
        Thread.currentThread().interrupt();

        return new InterruptedIOException("interrupted in a call to S3");
    }

    static void throwIfInterrupted() throws InterruptedIOException
    {
        if (Thread.currentThread().isInterrupted())
        {
            throw interrupted();
        }
    }
}
