package io.belay.support.thread;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** Creates background threads that do not keep the process alive. Each is an {@link UnpinnedThread}. */
public final class Daemons
{
    private Daemons()
    {
    }

    /** Returns a thread that is not started yet. It ends silently if the task throws {@link InterruptedException}. */
    public static Thread create(final String name, final Interrupts.Task task)
    {
        final Thread thread = new UnpinnedThread(() -> Interrupts.runUntilInterrupted(task), name);
        thread.setDaemon(true);

        return thread;
    }

    /** Returns a factory for an executor, whose threads all have the same name. */
    public static ThreadFactory factory(final String name)
    {
        return (task) -> create(name, task::run);
    }

    /** Interrupts the tasks of an executor, and waits until they have ended or the timeout has expired. */
    public static void stop(final ExecutorService executor, final long timeoutNs)
    {
        executor.shutdownNow();
        Interrupts.runUninterruptibly(() -> executor.awaitTermination(timeoutNs, TimeUnit.NANOSECONDS));
    }
}
