package io.belay.transport;

import org.agrona.CloseHelper;

/**
 * The two streams between a client and one server.
 *
 * @param requests      to the server.
 * @param replies       from the server.
 * @param replyEndpoint at which the replies arrive, for the client to name in its requests; empty for shared memory.
 */
public record ServerConnection(OutboundStream requests, InboundStream replies, String replyEndpoint) implements AutoCloseable
{
    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(requests, replies);
    }
}
