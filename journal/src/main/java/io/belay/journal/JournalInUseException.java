package io.belay.journal;

import io.belay.support.api.PublicApi;

/**
 * Thrown if the journal is already open for writing, in this process or another one.
 */
@PublicApi
public final class JournalInUseException extends JournalException
{
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message the problem, its location and the remedy.
     */
    public JournalInUseException(final String message)
    {
        super(message);
    }
}
