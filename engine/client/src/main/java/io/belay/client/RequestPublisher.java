package io.belay.client;

import io.belay.sbe.client.SessionFeaturesEncoder;
import java.nio.ByteOrder;

import io.belay.sbe.client.AppendEncoder;
import io.belay.sbe.client.BooleanType;
import io.belay.sbe.client.CloseSessionEncoder;
import io.belay.sbe.client.Command;
import io.belay.sbe.client.CommandRequestEncoder;
import io.belay.sbe.client.HeldRequestEncoder;
import io.belay.sbe.client.MessageHeaderEncoder;
import io.belay.sbe.client.OpenMarketEncoder;
import io.belay.sbe.client.OpenRemoteSessionEncoder;
import io.belay.sbe.client.OpenSessionEncoder;
import io.belay.transport.OutboundStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes and sends a client's requests to one node. Methods return false on back pressure, in which case nothing was sent. The
 * staging buffer grows to the longest frame that was too long to claim, and never shrinks.
 */
final class RequestPublisher
{
    /** Sent instead of the send time to mark a retry, in any order, of an append that this same process made. */
    static final long OWN_RETRY = -1;

    /** The offset of the payload in an encoded append. */
    static final int APPEND_BYTES_OFFSET =
        MessageHeaderEncoder.ENCODED_LENGTH + AppendEncoder.BLOCK_LENGTH + AppendEncoder.bytesHeaderLength();

    private static final int SEND_TIME_OFFSET =
        MessageHeaderEncoder.ENCODED_LENGTH + AppendEncoder.sendTimeNsEncodingOffset();

    private final OutboundStream stream;
    private final ExpandableArrayBuffer staging = new ExpandableArrayBuffer(512);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final AppendEncoder append = new AppendEncoder();
    private AppendBatcher batcher;

    RequestPublisher(final OutboundStream stream)
    {
        this.stream = stream;
    }

    /** Starts batching, once the node has agreed to it. */
    void enableBatches(final long sessionId)
    {
        batcher = new AppendBatcher(stream, sessionId);
    }

    /** Returns the batcher, or null if this session does not use batches. */
    AppendBatcher batcher()
    {
        return batcher;
    }

    /** Sends the batched appends, which no other request may overtake. */
    boolean flush()
    {
        return null == batcher || batcher.flush();
    }

    private boolean offer(final int length)
    {
        return flush() && stream.offer(staging, 0, length);
    }

    private boolean claim(final int length)
    {
        return flush() && stream.claim(length);
    }

    boolean openSession(
        final long correlationId,
        final long clientId,
        final boolean isNewClient,
        final int responseStreamId,
        final String name)
    {
        final OpenSessionEncoder open = new OpenSessionEncoder();
        open.wrapAndApplyHeader(staging, 0, header)
            .correlationId(correlationId)
            .clientId(clientId)
            .responseStreamId(responseStreamId)
            .newClient(isNewClient ? BooleanType.T : BooleanType.F)
            .name(name);

        return offer(open.limit());
    }

    /** Requests a session from a node on another machine, which needs an endpoint for its responses. */
    boolean openRemoteSession(
        final long correlationId,
        final long clientId,
        final boolean isNewClient,
        final String responseEndpoint,
        final String name)
    {
        final OpenRemoteSessionEncoder open = new OpenRemoteSessionEncoder();
        open.wrapAndApplyHeader(staging, 0, header)
            .correlationId(correlationId)
            .clientId(clientId)
            .newClient(isNewClient ? BooleanType.T : BooleanType.F)
            .endpoint(responseEndpoint)
            .name(name);

        return offer(open.limit());
    }

    boolean openMarket(
        final long correlationId,
        final long sessionId,
        final long marketId,
        final long incarnation,
        final String name)
    {
        final OpenMarketEncoder open = new OpenMarketEncoder();
        open.wrapAndApplyHeader(staging, 0, header)
            .correlationId(correlationId)
            .clientSession(sessionId)
            .marketId(marketId)
            .incarnation(incarnation)
            .name(name);

        return offer(open.limit());
    }

    /** Returns the encoded request, which is both registered and {@linkplain #send sent}. */
    byte[] encodeCommand(
        final long correlationId,
        final long sessionId,
        final long marketId,
        final Command command,
        final boolean isLossAccepted,
        final boolean isVouched,
        final String nodeName)
    {
        final CommandRequestEncoder request = new CommandRequestEncoder();
        request.wrapAndApplyHeader(staging, 0, header)
            .clientSession(sessionId)
            .correlationId(correlationId)
            .marketId(marketId)
            .command(command)
            .lossAccepted(isLossAccepted ? BooleanType.T : BooleanType.F)
            .vouched(isVouched ? BooleanType.T : BooleanType.F)
            .nodeName(nodeName);
        final byte[] encoded = new byte[request.limit()];
        staging.getBytes(0, encoded);

        return encoded;
    }

    boolean send(final byte[] encoded)
    {
        staging.putBytes(0, encoded);

        return offer(encoded.length);
    }

    boolean features(final long sessionId, final long features)
    {
        return offer(new SessionFeaturesEncoder().wrapAndApplyHeader(staging, 0, header)
            .clientSession(sessionId).features(features).limit());
    }

    boolean heldRequest(final long sessionId)
    {
        return offer(new HeldRequestEncoder().wrapAndApplyHeader(staging, 0, header).clientSession(sessionId).limit());
    }

    boolean closeSession(final long sessionId)
    {
        final CloseSessionEncoder close = new CloseSessionEncoder();
        close.wrapAndApplyHeader(staging, 0, header).clientSession(sessionId);

        return offer(close.limit());
    }

    boolean append(
        final long sessionId,
        final long marketId,
        final long incarnation,
        final long refusalsSeen,
        final boolean isRetry,
        final long sequence,
        final long nowNs,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final int messageLength = APPEND_BYTES_OFFSET + length;
        final boolean isClaimed = messageLength <= stream.claimLengthMax();
        if (isClaimed && !claim(messageLength))
        {
            return false;
        }

        append.wrapAndApplyHeader(isClaimed ? stream.buffer() : staging, isClaimed ? stream.offset() : 0, header)
            .clientSession(sessionId)
            .marketId(marketId)
            .clientSequence(sequence)
            .sendTimeNs(nowNs)
            .incarnation(incarnation)
            .refusalsSeen(refusalsSeen)
            .again(isRetry ? BooleanType.T : BooleanType.F)
            .putBytes(buffer, offset, length);
        if (isClaimed)
        {
            stream.commit();
        }

        return isClaimed || offer(messageLength);
    }

    /**
     * Claims space for an append, and encodes everything except the payload and the send time.
     */
    boolean claimAppend(
        final long sessionId,
        final long marketId,
        final long incarnation,
        final long refusalsSeen,
        final long sequence,
        final int length)
    {
        if (!claim(APPEND_BYTES_OFFSET + length))
        {
            return false;
        }

        append.wrapAndApplyHeader(stream.buffer(), stream.offset(), header)
            .clientSession(sessionId)
            .marketId(marketId)
            .clientSequence(sequence)
            .incarnation(incarnation)
            .refusalsSeen(refusalsSeen)
            .again(BooleanType.F);
        stream.buffer().putInt(
            stream.offset() + APPEND_BYTES_OFFSET - Integer.BYTES, length, ByteOrder.LITTLE_ENDIAN);

        return true;
    }

    /** Stamps the send time on the claimed append and publishes it. */
    void commitAppend(final long nowNs)
    {
        stream.buffer().putLong(stream.offset() + SEND_TIME_OFFSET, nowNs, ByteOrder.LITTLE_ENDIAN);
        stream.commit();
    }

    void abortAppend()
    {
        stream.abort();
    }

    MutableDirectBuffer claimBuffer()
    {
        return stream.buffer();
    }

    int claimOffset()
    {
        return stream.offset() + APPEND_BYTES_OFFSET;
    }

    int claimLengthMax()
    {
        return stream.claimLengthMax() - APPEND_BYTES_OFFSET;
    }

    int frameLengthMax()
    {
        return stream.messageLengthMax() - APPEND_BYTES_OFFSET;
    }
}
