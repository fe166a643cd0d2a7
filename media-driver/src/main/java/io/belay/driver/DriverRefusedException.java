package io.belay.driver;

/**
 * Thrown when a media driver cannot start as configured or cannot continue. The message gives the reason and the fix.
 * {@code belay driver} then exits with status 6.
 */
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
