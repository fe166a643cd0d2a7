package io.belay.transport;

/**
 * Thrown when no node could be reached. The message gives the remedy.
 */
public final class NodeNotFoundException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final Reason reason;

    /** The reason that no node could be reached. */
    public enum Reason
    {
        /** No media driver is running in the directory. */
        NO_DRIVER,
        /** The named node does not use the driver, or no node does. */
        NO_NODE,
        /** Several nodes use the driver and none was named. */
        SEVERAL_NODES,
        /** The node is advertised but does not accept requests. */
        NOT_LISTENING
    }

    NodeNotFoundException(final Reason reason, final String message)
    {
        super(message);
        this.reason = reason;
    }

    NodeNotFoundException(final Reason reason, final String message, final Throwable cause)
    {
        super(message, cause);
        this.reason = reason;
    }

    /**
     * Returns the reason that no node could be reached.
     */
    public Reason reason()
    {
        return reason;
    }
}
