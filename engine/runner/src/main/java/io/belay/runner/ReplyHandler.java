package io.belay.runner;

import io.belay.support.api.PublicApi;

/** Receives the replies to commands that were submitted with {@code offer}: one for each command, in their order. */
@FunctionalInterface
@PublicApi
public interface ReplyHandler
{
    /**
     * Handles a reply, on the polling thread. The handler may offer further commands, but must not poll.
     *
     * @param reply valid only during this call; see {@link Reply#copy}.
     */
    void onReply(Reply reply);
}
