package io.belay.coordination.server;

import java.util.HashSet;
import java.util.Set;

import org.agrona.ErrorHandler;

/**
 * Forwards only the first error of each kind, because Aeron repeats errors with texts that differ only in numbers. Thread-safe.
 */
final class SaidErrors implements ErrorHandler
{
    private static final int SAID_MAX = 256;

    private final ErrorHandler next;
    private final Set<String> said = new HashSet<>();

    SaidErrors(final ErrorHandler next)
    {
        this.next = next;
    }

    @Override
    public void onError(final Throwable error)
    {
        if (isNew(error.getClass().getName() + String.valueOf(error.getMessage()).replaceAll("[0-9]+", "0")))
        {
            next.onError(error);
        }
    }

    private synchronized boolean isNew(final String kind)
    {
        if (SAID_MAX == said.size())
        {
            said.clear(); // Repeating an error is better than suppressing a new one.
        }

        return said.add(kind);
    }
}
