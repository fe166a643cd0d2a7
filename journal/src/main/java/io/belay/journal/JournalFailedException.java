package io.belay.journal;

import io.belay.support.api.PublicApi;

/**
 * Thrown if an I/O error has made the journal fail, or prevents it from being opened. A failed journal rejects all appends and
 * syncs until it is closed and reopened. A failed fsync is never retried, because the kernel may have discarded the unwritten
 * data.
 */
@PublicApi
public final class JournalFailedException extends JournalException
{
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message the problem, its location and the remedy.
     */
    public JournalFailedException(final String message)
    {
        super(message);
    }

    /**
     * Creates the exception with a cause.
     *
     * @param message the problem, its location and the remedy.
     * @param cause   the underlying error.
     */
    public JournalFailedException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
