package io.belay.files.store;

import java.io.IOException;

/**
 * Thrown when the object store rejects a request and will keep rejecting it until an operator intervenes, for example because of
 * a missing permission, invalid credentials, or a locked or archived object. Other requests may succeed.
 */
public final class AccessRefusedException extends IOException
{
    private static final long serialVersionUID = 1L;

    public AccessRefusedException(final String message)
    {
        super(message);
    }

    public AccessRefusedException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
