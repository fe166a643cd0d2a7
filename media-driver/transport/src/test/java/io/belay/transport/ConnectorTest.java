package io.belay.transport;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Over Aeron, on loopback. */
class ConnectorTest
{
    private static final int REQUESTS = 1;
    private static final int REPLIES = 2;

    @Test
    void shouldCloseTheReplyStreamWhenTheRequestStreamCannotBeOpened()
    {
        final MemoryStreams network = new MemoryStreams();
        final OutboundStream replies = network.outbound(Channels.ipc(), REPLIES);
        assertThrows(TransportException.class, () -> Connector.connectLocal(network, REPLIES, SourceListener.NONE, () ->
        {
            assertTrue(replies.isConnected());
            throw new TransportException("refused");
        }));
        assertFalse(replies.isConnected());
    }

    @Test
    void shouldReceiveRepliesAtTheEndpointThatItNames(@TempDir final Path folder) throws IOException
    {
        try (DriverFixture fixture = new DriverFixture(folder))
        {
            final AeronStreams streams = fixture.streams;
            final String server = streams.endpointOf(streams.inbound(Channels.udp("127.0.0.1:0"), REQUESTS, SourceListener.NONE));
            final ServerConnection connection = Connector.connect(streams, server, REPLIES, SourceListener.NONE,
                () -> streams.outbound(Connector.requestChannel(server), REQUESTS));
            final OutboundStream replies = streams.outbound(Connector.requestChannel(connection.replyEndpoint()), REPLIES);
            Await.until("the server", connection.requests()::isConnected);
            Await.until("a reply is sent", () -> replies.offer(new UnsafeBuffer(new byte[8]), 0, 8));
            Await.until("the reply", () -> connection.replies().poll((buffer, offset, length, sourceId) -> true, 1) > 0);
        }
    }
}
