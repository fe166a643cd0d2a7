package io.belay.coordination.server;

/** A member cannot run here as configured: its directory or a port is in use, or belongs to another one. */
public final class CoordinatorRefusedException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    CoordinatorRefusedException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
