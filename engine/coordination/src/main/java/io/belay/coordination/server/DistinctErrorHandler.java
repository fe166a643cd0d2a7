package io.belay.coordination.server;

import java.util.HashSet;
import java.util.Set;

import org.agrona.ErrorHandler;

/**
 * Forwards only the first error of each kind, because Aeron repeats errors with texts that differ only in numbers. Thread-safe.
 */
final class DistinctErrorHandler implements ErrorHandler
{
    private static final int KINDS_MAX = 256;

    private final ErrorHandler delegate;
    private final Set<String> reportedKinds = new HashSet<>();

    DistinctErrorHandler(final ErrorHandler delegate)
    {
        this.delegate = delegate;
    }

    @Override
    public void onError(final Throwable error)
    {
        if (isNew(error.getClass().getName() + String.valueOf(error.getMessage()).replaceAll("[0-9]+", "0")))
        {
            delegate.onError(error);
        }
    }

    private synchronized boolean isNew(final String kind)
    {
        if (KINDS_MAX == reportedKinds.size())
        {
            reportedKinds.clear(); // Repeating an error is better than suppressing a new one.
        }

        return reportedKinds.add(kind);
    }
}
