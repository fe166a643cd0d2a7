package io.belay.journal;

import io.belay.support.api.PublicApi;

/**
 * The base class of the unchecked exceptions that a journal and its readers throw.
 */
@PublicApi
public abstract sealed class JournalException extends RuntimeException
    permits JournalFullException, JournalFailedException, CorruptJournalException, EntryRetiredException,
        JournalInUseException, NewerFormatException
{
    private static final long serialVersionUID = 1L;

    JournalException(final String message)
    {
        super(message);
    }

    JournalException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
