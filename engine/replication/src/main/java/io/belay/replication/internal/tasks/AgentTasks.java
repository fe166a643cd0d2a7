package io.belay.replication.internal.tasks;

import java.util.List;

/**
 * The task queues of a node's threads.
 *
 * @param control the thread that stores the market list and opens streams. Every change begins there, which orders the changes.
 */
public record AgentTasks(
    TaskQueue control, TaskQueue journal, TaskQueue snapshots, TaskQueue owner, TaskQueue feed, TaskQueue repair)
{
    public AgentTasks()
    {
        this(new TaskQueue(), new TaskQueue(), new TaskQueue(), new TaskQueue(), new TaskQueue(), new TaskQueue());
    }

    public void completeSetup()
    {
        List.of(control, journal, snapshots, owner, feed, repair).forEach(TaskQueue::completeSetup);
    }

    /** Runs three steps one after the other, each on its agent's thread. No step overtakes that of an earlier call. */
    public void inOrder(final Runnable onJournal, final Runnable onSnapshots, final Runnable onOwner)
    {
        journal.execute(() ->
        {
            onJournal.run();
            snapshots.execute(() ->
            {
                onSnapshots.run();
                owner.execute(onOwner);
            });
        });
    }

    /** Runs a task on the owner agent's thread, after all steps of earlier calls of {@link #inOrder}. */
    public void afterEarlierChanges(final Runnable onOwner)
    {
        inOrder(() -> { }, () -> { }, onOwner);
    }
}
