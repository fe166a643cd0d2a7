package io.belay.transport;

import org.agrona.CloseHelper;

/** One client in a {@link SessionTable}, with the stream that replies to it. A server extends it with what it owes the client. */
public class ServerSession implements AutoCloseable
{
    private final OutboundStream replies;
    /** Set by the table. */
    long id;
    String endpoint;
    private long heardNs;

    /** @param replies to the client; closed with the session. */
    public ServerSession(final OutboundStream replies)
    {
        this.replies = replies;
    }

    /** Returns the id that the client has chosen; 0 if the session is known by its endpoint only. */
    public final long id()
    {
        return id;
    }

    /** Returns the address and port to which replies go; empty for a client on this machine. */
    public final String endpoint()
    {
        return endpoint;
    }

    /** Returns the stream to the client. */
    public final OutboundStream replies()
    {
        return replies;
    }

    /** Records a message from the client, which restarts the timeout. */
    public final void onHeard(final long nowNs)
    {
        heardNs = nowNs;
    }

    /** Returns the time of the client's last message. */
    public final long heardNs()
    {
        return heardNs;
    }

    /**
     * Decides whether {@link SessionTable#expire} closes the session. By default it does so after the timeout.
     *
     * @param isTimedOut whether the client has been silent for the table's timeout.
     */
    protected boolean isOver(final long nowNs, final boolean isTimedOut)
    {
        return isTimedOut;
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(replies);
    }
}
