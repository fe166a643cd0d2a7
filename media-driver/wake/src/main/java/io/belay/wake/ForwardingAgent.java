package io.belay.wake;

import org.agrona.concurrent.Agent;

/** Base class for an agent that controls when a delegate does its work. Forwards the role name and the lifecycle callbacks. */
public abstract class ForwardingAgent implements Agent
{
    private final Agent delegate;

    protected ForwardingAgent(final Agent delegate)
    {
        this.delegate = delegate;
    }

    @Override
    public void onStart()
    {
        delegate.onStart();
    }

    @Override
    public void onClose()
    {
        delegate.onClose();
    }

    @Override
    public String roleName()
    {
        return delegate.roleName();
    }
}
