package io.belay.node.runtime;

import org.agrona.concurrent.Agent;

/** Writes a node's event log on a dedicated thread, so that a slow fsync delays neither appends nor status reports. */
final class EventLogAgent implements Agent
{
    private final NodeEventLog eventLog;

    EventLogAgent(final NodeEventLog eventLog)
    {
        this.eventLog = eventLog;
    }

    @Override
    public void onStart()
    {
        eventLog.writer(Thread.currentThread());
    }

    @Override
    public int doWork()
    {
        eventLog.write();

        return 0;
    }

    @Override
    public String roleName()
    {
        return "belay-events";
    }
}
