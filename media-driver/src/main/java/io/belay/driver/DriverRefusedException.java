package io.belay.driver;

import io.belay.support.api.Internal;

/**
 * Thrown when a media driver cannot start as configured or cannot continue. The message gives the reason and the fix.
 * {@code belay driver} then exits with status 6.
 */
@Internal
public final class DriverRefusedException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    public DriverRefusedException(final String message)
    {
        super(message);
    }

    public DriverRefusedException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
