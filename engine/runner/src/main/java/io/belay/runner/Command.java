package io.belay.runner;

import io.belay.support.api.PublicApi;

/** A command as a gateway or the primary has submitted it. It is reused, and valid only in {@link StateMachine#onCommand}. */
@PublicApi
public final class Command extends Payload
{
    private String gateway = "";
    private long sequence;

    Command()
    {
    }

    void sender(final String gatewayName, final long ofSequence)
    {
        gateway = gatewayName;
        sequence = ofSequence;
    }

    /**
     * Returns who has submitted the command. The name is not authenticated.
     *
     * @return the gateway's {@linkplain Gateway.Context#name name}; empty for an anonymous gateway, and for the primary.
     */
    public String gateway()
    {
        return gateway;
    }

    /**
     * Returns the command's number among those of its sender.
     *
     * @return the sequence that the sender was given, from 1.
     */
    public long sequence()
    {
        return sequence;
    }
}
