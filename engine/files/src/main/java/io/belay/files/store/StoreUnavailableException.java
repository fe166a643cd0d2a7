package io.belay.files.store;

import java.io.IOException;

/**
 * Thrown when a transient failure of the whole object store persists through the client's retries: a server error, throttling, a
 * timeout or a refused connection. The same call may succeed later.
 */
public final class StoreUnavailableException extends IOException
{
    private static final long serialVersionUID = 1L;

    public StoreUnavailableException(final String message)
    {
        super(message);
    }

    public StoreUnavailableException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
