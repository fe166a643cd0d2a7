package io.belay.replication.log;

/**
 * Something that keeps a market from being live, for the error log: what, where and what to do.
 */
public sealed class ReplicationException extends RuntimeException permits Notice
{
    private static final long serialVersionUID = 1L;

    /** The cause may be null. */
    public ReplicationException(final String message, final Throwable cause)
    {
        super(message, cause, true, false);
    }
}
