package io.belay.runner;

import io.belay.support.api.PublicApi;

/** Receives the messages to a gateway: each one once, and in the log's order with the replies. */
@FunctionalInterface
@PublicApi
public interface MessageHandler
{
    /**
     * Handles a message, on the polling thread. The handler may offer commands, but must not poll.
     *
     * @param message valid only during this call; see {@link Message#copy}.
     */
    void onMessage(Message message);
}
