package io.belay.transport;

import org.agrona.CloseHelper;

/**
 * The two streams between a client and one server.
 *
 * @param requests      the stream to the server.
 * @param replies       the stream from the server.
 * @param replyEndpoint the endpoint at which replies arrive, which the client includes in its requests; empty for IPC.
 */
public record ServerConnection(OutboundStream requests, InboundStream replies, String replyEndpoint) implements AutoCloseable
{
    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(requests, replies);
    }
}
