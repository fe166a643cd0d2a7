package io.belay.journal;

import io.belay.support.api.PublicApi;

/**
 * Thrown if a requested entry has been deleted by retention. Resume from the oldest remaining entry, or from a snapshot.
 */
@PublicApi
public final class EntryRetiredException extends JournalException
{
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message the problem, its location and the remedy.
     */
    public EntryRetiredException(final String message)
    {
        super(message);
    }

    /**
     * Creates the exception with a cause.
     *
     * @param message the problem, its location and the remedy.
     * @param cause   the underlying error.
     */
    public EntryRetiredException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
