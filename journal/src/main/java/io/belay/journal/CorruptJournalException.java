package io.belay.journal;

import io.belay.support.api.PublicApi;

/**
 * Thrown if entries that were written cannot be read back: a file is corrupt, missing or unreadable. Retrying does not help.
 */
@PublicApi
public final class CorruptJournalException extends JournalException
{
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message the problem, its location and the remedy.
     */
    public CorruptJournalException(final String message)
    {
        super(message);
    }

    /**
     * Creates the exception with a cause.
     *
     * @param message the problem, its location and the remedy.
     * @param cause   the underlying error.
     */
    public CorruptJournalException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
