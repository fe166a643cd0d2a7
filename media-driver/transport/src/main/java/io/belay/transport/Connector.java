package io.belay.transport;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.belay.transport.internal.DatagramSize;
import org.agrona.CloseHelper;

/**
 * Opens a client's streams to a server. There is no handshake: the client retries its request using a {@link RetryTimer}, and the
 * server's {@link SessionTable} opens a session for the first request that arrives.
 */
public final class Connector
{
    /** A running media driver or server responds within this time. */
    public static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    private static final int LONG_REQUEST_BYTES = 2 << 20;
    private static final int SHORT_TERM_BYTES = 64 << 10;

    private Connector()
    {
    }

    /** Returns a channel for requests of up to 8 KiB to a server's host and port. */
    public static String requestChannel(final String server)
    {
        return Channels.udp(server, DatagramSize.forClientLink(server), SHORT_TERM_BYTES);
    }

    /**
     * Subscribes to replies on an ephemeral port of the local address that routes to the server, and then opens the request
     * stream. On failure, nothing is left open.
     *
     * @param streams  a factory backed by {@link AeronStreams}.
     * @param server   the server's host and port.
     * @param listener notified when a source of replies becomes available or unavailable.
     * @param requests opens the request stream, and decides whether to wait for the media driver.
     * @throws IOException if there is no route to the server.
     */
    public static ServerConnection connect(
        final Streams streams,
        final String server,
        final int replyStreamId,
        final SourceListener listener,
        final Supplier<OutboundStream> requests) throws IOException
    {
        final String channel = Channels.udp(HostAddress.localAddressFor(server) + ":0");

        return open(streams.inbound(channel, replyStreamId, listener), false, requests);
    }

    /** Like {@link #connect}, for a server on the same media driver. No other client may use the reply stream id. */
    public static ServerConnection connectLocal(
        final Streams streams, final int replyStreamId, final SourceListener listener, final Supplier<OutboundStream> requests)
    {
        return open(streams.inbound(Channels.ipc(), replyStreamId, listener), true, requests);
    }

    /**
     * Bounds the memory of a server's stream of requests, none of which is longer than 32 KiB. A longer message is discarded, and
     * its source is reported as unavailable.
     *
     * @param requests a stream that has not been polled yet.
     * @return the same stream.
     */
    public static InboundStream limitToShortRequests(final InboundStream requests)
    {
        return limit(requests, MessageAssembler.OWN_BYTES_MAX);
    }

    /** Like {@link #limitToShortRequests}, for requests of up to 2 MiB. */
    public static InboundStream limitToLongRequests(final InboundStream requests)
    {
        return limit(requests, LONG_REQUEST_BYTES);
    }

    private static InboundStream limit(final InboundStream requests, final int lengthMax)
    {
        if (requests instanceof AeronInboundStream stream)
        {
            stream.limit(lengthMax);
        }

        return requests;
    }

    private static ServerConnection open(
        final InboundStream replies, final boolean isLocal, final Supplier<OutboundStream> requests)
    {
        try
        {
            final String replyEndpoint = isLocal ? "" : ((AeronInboundStream)replies).endpoint();

            return new ServerConnection(requests.get(), replies, replyEndpoint);
        }
        catch (final RuntimeException ex)
        {
            CloseHelper.quietClose(replies);
            throw ex;
        }
    }
}
