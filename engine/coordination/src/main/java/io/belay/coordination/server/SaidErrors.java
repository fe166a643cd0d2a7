package io.belay.coordination.server;

import java.util.HashSet;
import java.util.Set;

import org.agrona.ErrorHandler;

/** Hands on one error of each kind: Aeron repeats itself, in texts that differ by a number. For any thread. */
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
            said.clear(); // Rather say something again than be silent about what is new.
        }

        return said.add(kind);
    }
}
