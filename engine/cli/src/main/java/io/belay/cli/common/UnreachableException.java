package io.belay.cli.common;

/**
 * Thrown when the process that a command needs, such as a media driver, node or peer, cannot be reached.
 */
public final class UnreachableException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    public UnreachableException(final String message)
    {
        super(message);
    }
}
