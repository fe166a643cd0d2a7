package io.belay.files.s3;

import java.io.IOException;
import java.io.InterruptedIOException;

import io.belay.files.store.StoreUnavailableException;

/** The patience of one piece of work. */
final class Retries
{
    private static final int COUNT_MAX = 3;

    private final String what;
    private final long backOffMs;
    private int count;

    @FunctionalInterface
    interface Attempt<T>
    {
        T run() throws IOException;
    }

    /**
     * @param what failed, if all attempts do.
     */
    Retries(final String what, final long backOffMs)
    {
        this.what = what;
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

    /** Returns when it is time for another attempt, and throws when there is to be none. */
    void backOff(final RetryableException failure) throws IOException
    {
        if (COUNT_MAX == count)
        {
            throw new StoreUnavailableException(what + " in " + (COUNT_MAX + 1) + " attempts: " + failure.getMessage() +
                "; look at the server, the network and " + S3Config.ENDPOINT_SETTING);
        }

        try
        {
            Thread.sleep(backOffMs << count++);
        }
        catch (final InterruptedException ex)
        {
            throw interrupted();
        }
    }

    /** Leaves the thread interrupted, for the callers further up. */
    static InterruptedIOException interrupted()
    {
        Thread.currentThread().interrupt();

        return new InterruptedIOException("interrupted in a call to S3");
    }

    static void refuseIfInterrupted() throws InterruptedIOException
    {
        if (Thread.currentThread().isInterrupted())
        {
            throw interrupted();
        }
    }
}
