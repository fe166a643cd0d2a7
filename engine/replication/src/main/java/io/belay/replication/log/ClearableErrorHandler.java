package io.belay.replication.log;

import io.belay.support.api.PublicApi;
import org.agrona.ErrorHandler;

/**
 * An error handler that is also notified when a reported condition has cleared.
 */
@FunctionalInterface
@PublicApi
public interface ClearableErrorHandler extends ErrorHandler
{
    /**
     * Called when a previously reported condition has cleared.
     *
     * @param error an exception with the same message as the original report.
     * @param text  the message that describes the recovery.
     */
    default void onCleared(final Throwable error, final String text)
    {
    }
}
