package io.belay.coordination.server;

/** Thrown if a coordinator cannot start, for example because its directory or a port is in use, or the directory is another's. */
public final class CoordinatorRefusedException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    CoordinatorRefusedException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
