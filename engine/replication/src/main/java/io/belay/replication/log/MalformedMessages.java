package io.belay.replication.log;

import org.agrona.ErrorHandler;

/**
 * Counts and reports the malformed or invalid messages that the owner agent receives.
 */
public final class MalformedMessages
{
    private final ErrorHandler errorHandler;
    private long count;

    public MalformedMessages(final ErrorHandler errorHandler)
    {
        this.errorHandler = errorHandler;
    }

    public long count()
    {
        return count;
    }

    public void add(final String sender, final String problem)
    {
        add(sender + " sent a message that cannot be read: " + problem);
    }

    public void add(final String text)
    {
        count++;
        errorHandler.onError(new IllegalArgumentException(text));
    }
}
