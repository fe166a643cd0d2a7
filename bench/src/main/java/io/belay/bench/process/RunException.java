package io.belay.bench.process;

/**
 * Aborts a run with a message for the user and an exit status.
 */
public final class RunException extends Exception
{
    private static final long serialVersionUID = 1L;

    private final int exitCode;

    public RunException(final int exitCode, final String message)
    {
        super(message);
        this.exitCode = exitCode;
    }

    public RunException(final int exitCode, final String message, final Throwable cause)
    {
        super(message, cause);
        this.exitCode = exitCode;
    }

    /**
     * Returns the status with which the command should exit.
     */
    public int exitCode()
    {
        return exitCode;
    }
}
