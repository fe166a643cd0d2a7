package io.belay.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

import io.belay.transport.internal.DatagramSize;
import io.belay.transport.internal.SenderNames;
import org.agrona.ErrorHandler;

/**
 * The channels and stream ids between a replica of a service, such as a key-value store or a state machine, and its clients. The
 * media driver recognises these ranges of stream ids when it enforces the roles of secrets.
 */
public final class ServiceStreams
{
    private static final int REQUEST_STREAM_BIT = 0x2000_0000;
    private static final int RESPONSE_STREAM_BIT = 0x4000_0000;
    private static final int REQUEST_TERM_BYTES = 64 << 10;
    /** Aeron limits a message to an eighth of the term length. */
    private static final int RESPONSE_TERM_BYTES = 512 << 10;

    private ServiceStreams()
    {
    }

    /** Returns the id of the stream on which the service with this name receives requests. */
    public static int requestStreamId(final String service)
    {
        final CRC32C crc = new CRC32C();
        crc.update(service.getBytes(UTF_8));

        return REQUEST_STREAM_BIT | (int)(crc.getValue() & (REQUEST_STREAM_BIT - 1));
    }

    /**
     * Opens a client's streams to a replica. Blocks until the media driver responds.
     *
     * @param streams         the stream factory of the client's thread.
     * @param address         the replica's host and port; empty for a replica on this machine.
     * @param replyStreamId   a result of {@link #newReplyStreamId}.
     * @throws IOException if there is no route to the replica.
     */
    public static ServerConnection connect(
        final Streams streams, final String address, final int requestStreamId, final int replyStreamId) throws IOException
    {
        final Supplier<OutboundStream> requests = () -> streams.outbound(channel(address, REQUEST_TERM_BYTES), requestStreamId);

        return address.isEmpty() ? Connector.connectLocal(streams, replyStreamId, SourceListener.NONE, requests) :
            Connector.connect(streams, address, replyStreamId, SourceListener.NONE, requests);
    }

    /** Returns an id for a client's replies. Correlation ids are unique per driver, so no two of its clients get the same. */
    public static int newReplyStreamId(final AeronStreams aeron)
    {
        return replyStreamId(aeron.aeron().nextCorrelationId());
    }

    /**
     * Returns an id for the replies of a local or a remote server. A remote one may still send to a dead client at the same UDP
     * port, and correlation ids repeat after a restart of the driver. That id is therefore random.
     */
    public static int newReplyStreamId(final AeronStreams aeron, final boolean isLocal)
    {
        return isLocal ? newReplyStreamId(aeron) : replyStreamId(ThreadLocalRandom.current().nextLong());
    }

    /**
     * Subscribes to the requests of clients on other machines. The caller must enforce {@link InboundStream#senderMarkets}.
     *
     * @param address the host and port to listen at.
     */
    public static InboundStream listen(final Streams streams, final String address, final int requestStreamId)
    {
        return CachingNameResolver.openWithRetries(
            () -> Connector.limitToShortRequests(
                streams.inbound(SenderNames.enforcing(Channels.udp(address)), requestStreamId, SourceListener.NONE)));
    }

    /**
     * Opens a replica's stream to a client without blocking. Call this while handling the client's request.
     *
     * @param remoteRequests the result of {@link #listen}; may be null for a client on this machine.
     * @param endpoint       the client's address and port; empty for a client on this machine.
     * @param streamId       the id that the client has asked for. That of a remote client is mapped into the range for replies,
     *                       because it could otherwise direct the replies into one of a node's streams.
     */
    public static OutboundStream openReplies(
        final Streams streams,
        final InboundStream remoteRequests,
        final String endpoint,
        final int streamId,
        final ErrorHandler onRefusal)
    {
        final String channel = channel(endpoint, RESPONSE_TERM_BYTES);

        return endpoint.isEmpty() ? streams.outboundSoon(channel, streamId, onRefusal) :
            streams.outboundSoon(remoteRequests.replyChannel(channel), replyStreamId(streamId), onRefusal);
    }

    private static int replyStreamId(final long number)
    {
        return RESPONSE_STREAM_BIT | (int)(number & (RESPONSE_STREAM_BIT - 1));
    }

    private static String channel(final String endpoint, final int termBytes)
    {
        return endpoint.isEmpty() ? Channels.ipc(termBytes, termBytes / 16) :
            Channels.udp(endpoint, DatagramSize.forClientLink(endpoint), termBytes);
    }
}
