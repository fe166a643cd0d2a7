package io.belay.runner;

import io.belay.support.api.PublicApi;

/** A command as a gateway or the primary has submitted it. It is reused, and valid only in {@link StateMachine#onCommand}. */
@PublicApi
public final class Command extends Payload
{
    private Session session = Session.PRIMARY;
    private long sequence;

    Command()
    {
    }

    void sender(final Session ofSession, final long ofSequence)
    {
        session = ofSession;
        sequence = ofSequence;
    }

    /**
     * Returns the session in which the command was submitted, with its authenticated sender.
     *
     * @return the session, which may be kept after this call.
     */
    public Session session()
    {
        return session;
    }

    /**
     * Returns who has submitted the command. A gateway chooses its own name; see {@link Session#principal}.
     *
     * @return the gateway's {@linkplain Gateway.Context#name name}; empty for an anonymous gateway, and for the primary.
     */
    public String gateway()
    {
        return session.gateway();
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
