package io.belay.journal;

import io.belay.support.api.PublicApi;

/**
 * Thrown if a newer version of Belay wrote the journal in a format that this version cannot read.
 */
@PublicApi
public final class NewerFormatException extends JournalException
{
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message the problem, its location and the remedy.
     */
    public NewerFormatException(final String message)
    {
        super(message);
    }
}
