package io.belay.bench.load;

/**
 * Thrown when a load cannot be run. The message is shown to the user.
 */
public final class LoadException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception with a message for the user.
     */
    public LoadException(final String message)
    {
        super(message);
    }

    /**
     * Creates an exception with a message for the user and a cause.
     */
    public LoadException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
