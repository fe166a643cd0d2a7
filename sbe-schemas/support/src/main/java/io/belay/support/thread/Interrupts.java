package io.belay.support.thread;

import java.io.IOException;

/**
 * Handles interrupts without losing the thread's interrupt flag. Short file operations must not be interrupted: an interrupt
 * closes a file channel, which looks like a disk error.
 */
public final class Interrupts
{
    /**
     * A file operation that can safely be repeated from the beginning.
     *
     * @param <T> the type of its result.
     */
    @FunctionalInterface
    public interface Operation<T>
    {
        T run() throws IOException;
    }

    /** A task that an interrupt can end. */
    @FunctionalInterface
    public interface Task
    {
        void run() throws InterruptedException;
    }

    /** A wait with a timeout, which returns whether the awaited event has happened. */
    @FunctionalInterface
    public interface Wait
    {
        boolean await() throws InterruptedException;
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

    /** Returns the result of a wait, or false with the interrupt flag set if an interrupt has ended it. */
    public static boolean await(final Wait wait)
    {
        try
        {
            return wait.await();
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();

            return false;
        }
    }

    /** Runs a task. Returns false, with the interrupt flag set, if an interrupt has ended it. */
    public static boolean runUntilInterrupted(final Task task)
    {
        return await(() ->
        {
            task.run();

            return true;
        });
    }

    /** Repeats a task until no interrupt ends it, and then restores the interrupt flag. */
    public static void runUninterruptibly(final Task task)
    {
        boolean wasInterrupted = false;
        while (!runUntilInterrupted(task))
        {
            wasInterrupted |= Thread.interrupted();
        }

        restore(wasInterrupted);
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
