package io.belay.node.runtime;

import org.agrona.concurrent.Agent;

/** Writes a node's event log on a dedicated thread, so that a slow fsync delays neither appends nor status reports. */
final class HistoryAgent implements Agent
{
    private final NodeHistory history;

    HistoryAgent(final NodeHistory history)
    {
        this.history = history;
    }

    @Override
    public void onStart()
    {
        history.writer(Thread.currentThread());
    }

    @Override
    public int doWork()
    {
        history.write();

        return 0;
    }

    @Override
    public String roleName()
    {
        return "belay-events";
    }
}
