package io.belay.files.store;

import java.io.IOException;

/**
 * The store has refused one request, and will refuse it again until an operator changes something: a missing permission, invalid
 * credentials, a locked or archived object. Other requests may succeed.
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
