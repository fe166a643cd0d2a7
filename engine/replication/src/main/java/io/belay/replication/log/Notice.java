package io.belay.replication.log;

/**
 * A condition that is expected during a normal start or shutdown, such as waiting for a peer. It is logged like an error, but not
 * counted as one.
 */
public final class Notice extends ReplicationException
{
    private static final long serialVersionUID = 1L;

    public Notice(final String message)
    {
        super(message, null);
    }
}
