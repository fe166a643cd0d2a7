package io.belay.client;

import io.belay.sbe.client.OpenRemoteSessionDecoder;
import io.belay.sbe.client.SessionFeaturesEncoder;
import io.belay.sbe.client.SessionFeaturesDecoder;
import io.belay.wire.Features;
import io.belay.wire.MarketId;
import io.belay.sbe.client.AppendBatchDecoder;
import io.belay.sbe.client.AppendDecoder;
import io.belay.sbe.client.BooleanType;
import io.belay.sbe.client.CloseSessionDecoder;
import io.belay.sbe.client.CommandRequestDecoder;
import io.belay.sbe.client.HeldEncoder;
import io.belay.sbe.client.HeldRequestDecoder;
import io.belay.sbe.client.MarketOpenedEncoder;
import io.belay.sbe.client.MessageHeaderDecoder;
import io.belay.sbe.client.MessageHeaderEncoder;
import io.belay.sbe.client.OpenMarketDecoder;
import io.belay.sbe.client.OpenSessionDecoder;
import io.belay.sbe.client.OutcomeEncoder;
import io.belay.sbe.client.OutcomeRangeEncoder;
import io.belay.sbe.client.SessionClosedEncoder;
import io.belay.sbe.client.SessionOpenedEncoder;
import io.belay.transport.Channels;
import io.belay.transport.InboundStream;
import io.belay.transport.MessageHandler;
import io.belay.transport.OutboundStream;
import io.belay.transport.SourceListener;
import io.belay.transport.Streams;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;

/** The node's side of the client protocol. A test sets the fields to script its responses. */
final class FakeNode implements MessageHandler, SourceListener
{
    static final int APPEND_STREAM_ID = 9;
    static final long SESSION_ID = 77;
    static final int DURABLE = 0;
    static final int REFUSED = 1;
    static final int UNKNOWN = 2;
    static final int NOT_OWNER = 2;
    static final int NO_QUORUM = 5;
    static final int JOURNAL_UNAVAILABLE = 6;
    static final int TOO_OLD = 12;
    static final int CLIENT_REPLACED = 15;
    static final int SEQUENCE_USED = 18;

    private static final long ANSWER_TIMEOUT_NS = 10_000_000_000L;

    /** One append as the node received it. */
    record Received(long sessionId, long marketId, long sequence, long sendTimeNs, String hex)
    {
    }

    final List<Received> appends = new ArrayList<>();
    /** The number of appends in each AppendBatch. */
    final List<Integer> batches = new ArrayList<>();
    final List<String> openedMarkets = new ArrayList<>();
    final Deque<Integer> sessionCodes = new ArrayDeque<>();
    final Deque<Integer> marketCodes = new ArrayDeque<>();
    final UnsafeBuffer message = new UnsafeBuffer(new byte[512]);
    int frameLengthMax = 4096;
    int windowMax = 1024;
    /** The features that the node announces. With null it acts as an older release, which treats the probe as a market. */
    Long features = Features.APPEND_BATCH;
    /** The features that the client has announced. */
    final List<Long> clientFeatures = new ArrayList<>();
    /** The number of markets that were open when the client requested early acknowledgements, or -1 until it does. */
    int openedBeforeHeldRequest = -1;
    boolean isSilent;
    boolean answersAtOnce;
    boolean keepsAppends = true;
    boolean answersMarketsWithSessions;
    long answeredMarketOffset;
    volatile boolean clientHasLeft;
    long clientId;
    String clientName;
    OutboundStream responses;

    final int appendStreamId;
    String name;
    /** The name of the node that this node reports as the owner of all markets. */
    String owner = "beta";
    long epoch = 5;
    boolean isOwner = true;
    /** The refusal code for appends if {@link #answersAtOnce} is set, or 0 to report them as durable. */
    int refusal;
    long ownerTimeNs = 11;

    /** The incarnation that is assigned to a client that has none yet. */
    long incarnation = 7;

    /** The client's highest sequence, as reported when a market is opened. */
    long lastSequence;

    /** The incarnation in the last append. */
    long appendedIncarnation;
    long refusalsSeen;

    private long lastSessionId;
    private final Streams streams;
    private final InboundStream requests;
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final AppendDecoder append = new AppendDecoder();
    private final AppendBatchDecoder batch = new AppendBatchDecoder();
    private final OutcomeRangeEncoder range = new OutcomeRangeEncoder();
    private final HeldEncoder held = new HeldEncoder();
    private final OutcomeEncoder outcome = new OutcomeEncoder();

    FakeNode(final Streams streams, final String name, final int appendStreamId)
    {
        this.streams = streams;
        this.name = name;
        this.appendStreamId = appendStreamId;
        requests = streams.inbound(Channels.ipc(), appendStreamId, this);
    }

    int doWork()
    {
        return requests.poll(this, 100);
    }

    @Override
    public boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        header.wrap(buffer, offset);
        if (AppendDecoder.TEMPLATE_ID == header.templateId())
        {
            return onAppend(buffer, offset);
        }

        switch (header.templateId())
        {
            case OpenSessionDecoder.TEMPLATE_ID ->
                onOpenSession(new OpenSessionDecoder().wrapAndApplyHeader(buffer, offset, header));
            case OpenRemoteSessionDecoder.TEMPLATE_ID ->
                onOpenRemoteSession(new OpenRemoteSessionDecoder().wrapAndApplyHeader(buffer, offset, header));
            case OpenMarketDecoder.TEMPLATE_ID ->
                onOpenMarket(new OpenMarketDecoder().wrapAndApplyHeader(buffer, offset, header));
            case AppendBatchDecoder.TEMPLATE_ID -> onBatch(buffer, offset);
            case SessionFeaturesDecoder.TEMPLATE_ID ->
                clientFeatures.add(new SessionFeaturesDecoder().wrapAndApplyHeader(buffer, offset, header).features());
            case HeldRequestDecoder.TEMPLATE_ID -> openedBeforeHeldRequest = openedMarkets.size();
            case CloseSessionDecoder.TEMPLATE_ID -> clientHasLeft = true;
            case CommandRequestDecoder.TEMPLATE_ID ->
            {
                // Operator commands get no response.
            }
            default -> throw new AssertionError("template " + header.templateId());
        }

        return true;
    }

    @Override
    public void onSourceAvailable(final int sourceId)
    {
        // A session begins with OpenSession.
    }

    @Override
    public void onSourceUnavailable(final int sourceId)
    {
        clientHasLeft = true;
    }

    boolean held(final long sequence, final long marketId)
    {
        return send(held.wrapAndApplyHeader(message, 0, headerEncoder)
            .marketId(marketId).clientSequence(sequence).epoch(5).txid(1000 + sequence).limit());
    }

    boolean durable(final long sequence, final long marketId)
    {
        return outcome(DURABLE, 0, sequence, marketId);
    }

    boolean outcome(final int kind, final int code, final long sequence, final long marketId)
    {
        encodeOutcome(kind, code, sequence, marketId);
        return send(MessageHeaderEncoder.ENCODED_LENGTH + OutcomeEncoder.BLOCK_LENGTH);
    }

    void encodeOutcome(final int kind, final int code, final long sequence, final long marketId)
    {
        outcome.wrapAndApplyHeader(message, 0, headerEncoder)
            .w((short)2).marketId(marketId).clientSequence(sequence).epoch(5).txid(1000 + sequence).hlc(12345)
            .ownerTimeNs(ownerTimeNs).walTimeNs(12).journalTimeNs(13).standbyTimeNs(14).outcomeTimeNs(15)
            .repeated(BooleanType.F);
        message.putByte(MessageHeaderEncoder.ENCODED_LENGTH + OutcomeEncoder.kindEncodingOffset(), (byte)kind);
        message.putByte(MessageHeaderEncoder.ENCODED_LENGTH + OutcomeEncoder.codeEncodingOffset(), (byte)code);
    }

    boolean send(final int length)
    {
        return responses.offer(message, 0, length);
    }

    void endSession(final int code)
    {
        new SessionClosedEncoder().wrapAndApplyHeader(message, 0, headerEncoder).clientSession(SESSION_ID);
        message.putByte(MessageHeaderEncoder.ENCODED_LENGTH + SessionClosedEncoder.codeEncodingOffset(), (byte)code);
        send(MessageHeaderEncoder.ENCODED_LENGTH + SessionClosedEncoder.BLOCK_LENGTH);
    }

    private boolean onAppend(final DirectBuffer buffer, final int offset)
    {
        append.wrapAndApplyHeader(buffer, offset, header);
        final int code = isOwner ? refusal : NOT_OWNER;
        appendedIncarnation = append.incarnation();
        refusalsSeen = append.refusalsSeen();
        if (answersAtOnce &&
            !outcome(0 == code ? DURABLE : REFUSED, code, append.clientSequence(), append.marketId()))
        {
            return false; // Back pressure: the append is delivered again.
        }
        if (keepsAppends)
        {
            final long sessionId = append.clientSession();
            final long marketId = append.marketId();
            final long sequence = append.clientSequence();
            final long sendTimeNs = append.sendTimeNs();
            final byte[] bytes = new byte[append.bytesLength()];
            append.getBytes(bytes, 0, bytes.length);
            appends.add(new Received(sessionId, marketId, sequence, sendTimeNs, HexFormat.of().formatHex(bytes)));
        }

        return true;
    }

    private void onBatch(final DirectBuffer buffer, final int offset)
    {
        final long first = batch.wrapAndApplyHeader(buffer, offset, header).clientSequence();
        final AppendBatchDecoder.RunsDecoder runs = batch.runs();
        int at = batch.limit() + runs.count() * AppendBatchDecoder.RunsDecoder.sbeBlockLength() + Integer.BYTES;
        long sequence = first;
        for (final AppendBatchDecoder.RunsDecoder run : runs)
        {
            for (int i = 0; keepsAppends && i < run.appendCount(); i++)
            {
                final byte[] bytes = new byte[buffer.getInt(at)];
                buffer.getBytes(at + Integer.BYTES, bytes);
                at += Integer.BYTES + bytes.length;
                appends.add(new Received(batch.clientSession(), run.marketId(), sequence + i, 0,
                    HexFormat.of().formatHex(bytes)));
            }
            if (answersAtOnce)
            {
                durableRange(sequence, run.appendCount(), run.marketId());
            }
            sequence += run.appendCount();
        }

        if (keepsAppends)
        {
            batches.add((int)(sequence - first));
        }
    }

    void durableRange(final long firstSequence, final int count, final long marketId)
    {
        encodeOutcome(DURABLE, 0, firstSequence, marketId);
        respond(range.wrapAndApplyHeader(message, 0, headerEncoder).appendCount(count).limit());
    }

    private void onOpenSession(final OpenSessionDecoder open)
    {
        clientId = open.clientId();
        clientName = open.name();
        if (isSilent)
        {
            return;
        }
        responses = streams.outbound(Channels.ipc(), open.responseStreamId());
        grantSession(open.correlationId());
    }

    private void onOpenRemoteSession(final OpenRemoteSessionDecoder open)
    {
        clientId = open.clientId();
        responses = streams.outbound(Channels.ipc(), Integer.parseInt(open.endpoint()));
        grantSession(open.correlationId());
    }

    void grantSession(final long correlationId)
    {
        final SessionOpenedEncoder opened = new SessionOpenedEncoder();
        opened.wrapAndApplyHeader(message, 0, headerEncoder)
            .correlationId(correlationId).clientSession(SESSION_ID).clientId(clientId)
            .frameLengthMax(frameLengthMax).windowMax(windowMax).nodeId(1).nodeName(name);
        message.putByte(
            MessageHeaderEncoder.ENCODED_LENGTH + SessionOpenedEncoder.codeEncodingOffset(), nextOf(sessionCodes));
        respond(opened.limit());
    }

    /** Sends features to the session that has last opened a market. */
    void announce(final long bits)
    {
        respond(new SessionFeaturesEncoder().wrapAndApplyHeader(message, 0, headerEncoder)
            .clientSession(lastSessionId).features(bits).limit());
    }

    private void onOpenMarket(final OpenMarketDecoder open)
    {
        final long correlationId = open.correlationId();
        final long marketId = open.marketId();
        lastSessionId = open.clientSession();
        if (MarketId.NONE == marketId && null != features)
        {
            announce(features);
            return;
        }
        openedMarkets.add(open.name());
        if (isSilent)
        {
            return;
        }
        if (answersMarketsWithSessions)
        {
            grantSession(correlationId);
            return;
        }
        marketOpened(correlationId, marketId, 0 == open.incarnation() ? incarnation : open.incarnation());
    }

    private void marketOpened(final long correlationId, final long marketId, final long number)
    {
        final byte code = marketCodes.isEmpty() && !isOwner ? NOT_OWNER : nextOf(marketCodes);
        marketOpened(correlationId, marketId, code, number, 0 == code ? name : owner);
    }

    private void marketOpened(
        final long correlationId, final long marketId, final byte code, final long number, final String ownerName)
    {
        final MarketOpenedEncoder opened = new MarketOpenedEncoder();
        opened.wrapAndApplyHeader(message, 0, headerEncoder)
            .correlationId(correlationId).marketId(marketId + answeredMarketOffset).epoch(epoch).w((short)2)
            .ownerNodeId(2).incarnation(number).lastSequence(lastSequence).ownerName(ownerName);
        message.putByte(MessageHeaderEncoder.ENCODED_LENGTH + MarketOpenedEncoder.codeEncodingOffset(), code);
        respond(opened.limit());
    }

    /** Tells the client which node is about to take the market over. */
    void announce(final long marketId, final String nextOwner)
    {
        marketOpened(0, marketId, (byte)0, incarnation, nextOwner);
    }

    /** Sends an unsolicited MarketOpened that assigns an incarnation to the client. */
    void assignIncarnation(final long marketId, final long number)
    {
        marketOpened(0, marketId, number);
    }

    /**
     * Sends a response, and retries until the stream accepts it. The stream may not be connected yet, and a connected one is back
     * pressured until the driver has set its limit.
     */
    private void respond(final int length)
    {
        final long deadlineNs = System.nanoTime() + ANSWER_TIMEOUT_NS;
        while (!send(length))
        {
            if (System.nanoTime() - deadlineNs > 0)
            {
                throw new AssertionError("timed out sending a response to the client");
            }
            Thread.onSpinWait();
        }
    }

    private static byte nextOf(final Deque<Integer> codes)
    {
        return codes.isEmpty() ? 0 : codes.poll().byteValue();
    }
}
