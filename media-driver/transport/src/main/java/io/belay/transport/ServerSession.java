package io.belay.transport;

import org.agrona.CloseHelper;

/**
 * One client in a {@link SessionTable}, with the stream for replies to it. A server extends this class with its per-client state,
 * such as pending replies.
 */
public class ServerSession implements AutoCloseable
{
    private final OutboundStream replies;
    /** Set by the table. */
    long id;
    String endpoint;
    int requestSourceId;
    private long lastReceivedNs;

    /** Creates a session that owns the given reply stream and closes it with the session. */
    public ServerSession(final OutboundStream replies)
    {
        this.replies = replies;
    }

    /** Returns the id that the client has chosen, or 0 if the session is identified only by its endpoint. */
    public final long id()
    {
        return id;
    }

    /** Returns the address and port to which replies are sent, or an empty string for a client on this machine. */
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
    public final void onReceived(final long nowNs)
    {
        lastReceivedNs = nowNs;
    }

    /** Returns the time of the client's last message. */
    public final long lastReceivedNs()
    {
        return lastReceivedNs;
    }

    /**
     * Returns whether {@link SessionTable#expire} should close the session. By default it does so after the timeout.
     *
     * @param isTimedOut whether the client has sent nothing for the table's timeout.
     */
    protected boolean isExpired(final long nowNs, final boolean isTimedOut)
    {
        return isTimedOut;
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(replies);
    }
}
