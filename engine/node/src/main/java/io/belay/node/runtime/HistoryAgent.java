package io.belay.node.runtime;

import java.util.concurrent.locks.LockSupport;

import org.agrona.concurrent.Agent;
import org.agrona.concurrent.IdleStrategy;

/** Writes a node's events on a thread of its own, so that a slow fsync delays neither appends nor status reports. */
final class HistoryAgent implements Agent, IdleStrategy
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
    public void idle(final int workCount)
    {
        idle();
    }

    /** The events of a command end the wait early. */
    @Override
    public void idle()
    {
        LockSupport.parkNanos(GaugedAgent.INTERVAL_NS);
    }

    @Override
    public void reset()
    {
    }

    @Override
    public String roleName()
    {
        return "belay-events";
    }
}
