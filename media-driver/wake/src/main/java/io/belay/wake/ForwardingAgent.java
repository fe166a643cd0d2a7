package io.belay.wake;

import org.agrona.concurrent.Agent;

/** An agent that decides when another one does its work, and shares the name, the start and the end of that one. */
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
