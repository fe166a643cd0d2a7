package io.belay.client.log;

import io.belay.client.Market;
import io.belay.client.OutcomeHandler;

/** A client's connection to one market, for callers that need more than a {@link LogAppender} offers. Not thread-safe. */
public interface MarketConnection extends AutoCloseable
{
    /** Starts connecting if necessary, and returns the market, or null while there is no connection. */
    Market market();

    /** Delivers the available outcomes to the handler. */
    void pollOutcomes(OutcomeHandler handler);

    /** Sends the appends that the client has batched. */
    void flush();

    /** Returns why the last append or connection attempt failed, or an empty string if it succeeded. */
    String lastError();

    /** Closes the client, which completes its appends in flight. The next call of {@link #market} connects again. */
    @Override
    void close();
}
