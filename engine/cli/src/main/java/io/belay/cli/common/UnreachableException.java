package io.belay.cli.common;

/**
 * There is nobody whom a command could ask.
 */
public final class UnreachableException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    public UnreachableException(final String message)
    {
        super(message);
    }
}
