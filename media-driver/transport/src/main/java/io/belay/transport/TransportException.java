package io.belay.transport;

/**
 * Thrown when a stream cannot be opened, or is permanently unusable because it is closed or at its maximum position.
 */
public final class TransportException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception whose message names the stream and the problem.
     */
    public TransportException(final String message)
    {
        super(message);
    }

    /**
     * Creates an exception with a cause, whose message names the stream and the problem.
     */
    public TransportException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
