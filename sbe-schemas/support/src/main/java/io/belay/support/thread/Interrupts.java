package io.belay.support.thread;

import java.io.IOException;

/** Keeps an interrupt from failing short file operations. An interrupt closes a file channel, which looks like a disk error. */
public final class Interrupts
{
    /**
     * A file operation that can be repeated from its beginning.
     *
     * @param <T> type of its result.
     */
    @FunctionalInterface
    public interface Operation<T>
    {
        T run() throws IOException;
    }

    private Interrupts()
    {
    }

    /** Returns whether the current thread's interrupt flag is set, and leaves it as it is. */
    public static boolean isPending()
    {
        return Thread.currentThread().isInterrupted();
    }

    /** Sets the current thread's interrupt flag again if {@link Thread#interrupted} has cleared it. */
    public static void restore(final boolean wasInterrupted)
    {
        if (wasInterrupted)
        {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs a task with the interrupt flag cleared, and then restores the flag. */
    public static void runCleared(final Runnable task)
    {
        final boolean wasInterrupted = Thread.interrupted();
        try
        {
            task.run();
        }
        finally
        {
            restore(wasInterrupted);
        }
    }

    /** Runs an operation with the interrupt flag cleared, repeats it if an interrupt made it fail, and then restores the flag. */
    public static <T> T deferDuring(final Operation<T> operation) throws IOException
    {
        boolean wasInterrupted = Thread.interrupted();
        try
        {
            while (true)
            {
                try
                {
                    return operation.run();
                }
                catch (final IOException ex)
                {
                    if (!Thread.interrupted())
                    {
                        throw ex;
                    }

                    wasInterrupted = true;
                }
            }
        }
        finally
        {
            restore(wasInterrupted);
        }
    }
}
