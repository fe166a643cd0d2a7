package io.belay.replication.log;

/**
 * A condition that prevents a market from being live. It is reported to the error log without a stack trace, so its message must
 * name the problem, the affected market or node, and the remedy.
 */
public sealed class ReplicationException extends RuntimeException permits Notice
{
    private static final long serialVersionUID = 1L;

    /** @param cause the underlying exception, or null. */
    public ReplicationException(final String message, final Throwable cause)
    {
        super(message, cause, true, false);
    }
}
