package io.belay.journal.tools;

import io.belay.support.api.PublicApi;

/**
 * Ends a command with an error message and an exit status. Each command's {@code --help} lists its exit statuses.
 */
@PublicApi
public final class CommandException extends Exception
{
    private static final long serialVersionUID = 1L;

    private final int exitCode;

    /**
     * Creates an exception without a cause.
     *
     * @param exitCode exit status of the command.
     * @param message  error message for the user, or null to print none.
     */
    public CommandException(final int exitCode, final String message)
    {
        super(message);
        this.exitCode = exitCode;
    }

    /**
     * Creates an exception with a cause.
     *
     * @param exitCode exit status of the command.
     * @param message  error message for the user.
     * @param cause    the underlying failure.
     */
    public CommandException(final int exitCode, final String message, final Throwable cause)
    {
        super(message, cause);
        this.exitCode = exitCode;
    }

    /**
     * Returns the exit status of the command.
     *
     * @return the exit status.
     */
    public int exitCode()
    {
        return exitCode;
    }
}
