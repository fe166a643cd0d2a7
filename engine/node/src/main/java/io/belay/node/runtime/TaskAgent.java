package io.belay.node.runtime;

import io.belay.replication.internal.tasks.TaskQueue;
import io.belay.wake.ForwardingAgent;
import org.agrona.concurrent.Agent;

import java.util.concurrent.locks.LockSupport;

/** Runs the tasks of a queue before each duty cycle of an agent. A new task wakes the agent's thread. */
final class TaskAgent extends ForwardingAgent
{
    private final Agent agent;
    private final TaskQueue tasks;
    private volatile Thread thread;

    /** For a thread that parks while it is idle. */
    TaskAgent(final Agent agent, final TaskQueue tasks)
    {
        this(agent, tasks, () -> { });
    }

    TaskAgent(final Agent agent, final TaskQueue tasks, final Runnable wakeUp)
    {
        super(agent);
        this.agent = agent;
        this.tasks = tasks;
        tasks.wakeWith(() ->
        {
            wakeUp.run();
            LockSupport.unpark(thread);
        });
    }

    @Override
    public void onStart()
    {
        thread = Thread.currentThread();
        agent.onStart();
    }

    @Override
    public int doWork() throws Exception
    {
        return tasks.poll() + agent.doWork();
    }
}
