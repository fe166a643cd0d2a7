package io.belay.client;

import io.belay.support.api.PublicApi;

/**
 * Receives the outcome of each append, exactly once. The handler runs on the calling thread during {@link BelayClient#poll()},
 * {@link BelayClient#await}, the other blocking calls and {@link BelayClient#close}.
 * <p>
 * The handler may append, claim and retry. It must not poll, make a blocking call on the client, or close the client; such calls
 * throw an {@link IllegalStateException}. It should return quickly, because the client makes no progress meanwhile.
 * <p>
 * If the handler throws, the exception propagates from the call that polled. That outcome counts as delivered, and the remaining
 * outcomes are delivered by the next poll. During {@code close}, the exception goes to the
 * {@linkplain BelayClient.Context#errorHandler error handler} instead.
 */
@FunctionalInterface
@PublicApi
public interface OutcomeHandler
{
    /**
     * Handles the outcome of one append.
     *
     * @param outcome the outcome, valid only during this call. Use {@link Outcome#copy()} to keep it.
     */
    void onOutcome(Outcome outcome);
}
