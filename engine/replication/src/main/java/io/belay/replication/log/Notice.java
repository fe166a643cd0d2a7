package io.belay.replication.log;

/**
 * A condition that belongs to a normal start or stop, such as waiting for a peer. It is logged like an error, but not counted.
 */
public final class Notice extends ReplicationException
{
    private static final long serialVersionUID = 1L;

    public Notice(final String message)
    {
        super(message, null);
    }
}
