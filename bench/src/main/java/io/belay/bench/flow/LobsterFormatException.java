package io.belay.bench.flow;

import java.io.IOException;

/**
 * Thrown if a file is not a valid LOBSTER message file. The message names the file and, if applicable, the line and column.
 */
public final class LobsterFormatException extends IOException
{
    private static final long serialVersionUID = 1L;

    LobsterFormatException(final String message)
    {
        super(message);
    }
}
