package io.belay.replication.log;

import org.agrona.ErrorHandler;

/**
 * Counts and reports the malformed or invalid messages that the owner agent receives.
 */
public final class Defects
{
    private final ErrorHandler errorHandler;
    private long count;

    public Defects(final ErrorHandler errorHandler)
    {
        this.errorHandler = errorHandler;
    }

    public long count()
    {
        return count;
    }

    public void add(final String sender, final String defect)
    {
        add(sender + " sent a message that cannot be read: " + defect);
    }

    public void add(final String text)
    {
        count++;
        errorHandler.onError(new IllegalArgumentException(text));
    }
}
