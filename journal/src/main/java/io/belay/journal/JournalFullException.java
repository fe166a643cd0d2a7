package io.belay.journal;

import io.belay.support.api.PublicApi;

/**
 * Thrown if the next cycle file cannot be created, usually because the disk is full. The entry was not appended, and a retry may
 * succeed once space has been freed.
 */
@PublicApi
public final class JournalFullException extends JournalException
{
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message the problem, its location and the remedy.
     */
    public JournalFullException(final String message)
    {
        super(message);
    }

    /**
     * Creates the exception with a cause.
     *
     * @param message the problem, its location and the remedy.
     * @param cause   the underlying error.
     */
    public JournalFullException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
