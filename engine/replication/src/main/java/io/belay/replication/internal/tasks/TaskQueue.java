package io.belay.replication.internal.tasks;

import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * Runs changes to an agent's markets and streams on that agent's thread, in order, between its duty cycles. During setup, a task
 * runs at once on the caller's thread. An exception in a task is a failure of the agent.
 */
public final class TaskQueue implements Executor
{
    /** Few, so that a thousand new markets do not delay the appends of the others. */
    private static final int TASKS_PER_POLL = 4;

    private final Queue<Runnable> tasks = new ManyToOneConcurrentLinkedQueue<>();
    private volatile Runnable wakeUp = () -> { };
    private volatile boolean isSetupComplete;

    /** Sets the action that ends the idle wait of the agent's thread. */
    public void wakeWith(final Runnable action)
    {
        wakeUp = action;
    }

    public void completeSetup()
    {
        isSetupComplete = true;
    }

    @Override
    public void execute(final Runnable task)
    {
        if (isSetupComplete)
        {
            tasks.add(task);
            wakeUp.run();
        }
        else
        {
            task.run();
        }
    }

    /** Runs some tasks, and returns their number. Does not allocate. */
    public int poll()
    {
        int count = 0;
        for (Runnable task; count < TASKS_PER_POLL && null != (task = tasks.poll()); count++)
        {
            task.run();
        }

        return count;
    }
}
