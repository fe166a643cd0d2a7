package io.belay.replication.client;

import io.belay.replication.log.MarketLog;
import io.belay.replication.log.OwnerConfig;
import io.belay.sbe.client.BooleanType;
import io.belay.sbe.client.CommandAnswerEncoder;
import io.belay.sbe.client.CommandCode;
import io.belay.sbe.client.HeldEncoder;
import io.belay.sbe.client.MarketOpenedEncoder;
import io.belay.sbe.client.MessageHeaderEncoder;
import io.belay.sbe.client.OutcomeEncoder;
import io.belay.sbe.client.OutcomeKind;
import io.belay.sbe.client.OutcomeRangeEncoder;
import io.belay.sbe.client.RefusalCode;
import io.belay.sbe.client.SessionClosedEncoder;
import io.belay.sbe.client.SessionFeaturesEncoder;
import io.belay.sbe.client.SessionOpenedEncoder;
import io.belay.transport.OutboundStream;
import io.belay.wire.Features;
import org.agrona.ExpandableArrayBuffer;

import java.nio.charset.StandardCharsets;

/**
 * Encodes and sends a node's messages to its clients. Each method returns false if the stream is back pressured.
 */
public final class ClientPublisher
{
    /** Maximum number of appends in one OutcomeRange. */
    static final int RANGE_LENGTH_MAX = OutcomeRangeEncoder.appendCountMaxValue();

    private static final int RANGE_BYTES = MessageHeaderEncoder.ENCODED_LENGTH + OutcomeRangeEncoder.BLOCK_LENGTH;
    private static final int OUTCOME_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + OutcomeEncoder.BLOCK_LENGTH;
    private static final int EARLY_ACK_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + HeldEncoder.BLOCK_LENGTH;
    /**
     * Maximum length in bytes of a command's response text. The text may quote a name of any length, and the smallest stream
     * carries messages of up to 8 KiB.
     */
    private static final int TEXT_LENGTH_MAX = 6 << 10;

    private final ExpandableArrayBuffer staging = new ExpandableArrayBuffer(512);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final OutcomeEncoder outcome = new OutcomeEncoder();
    private final OutcomeRangeEncoder range = new OutcomeRangeEncoder();
    private final HeldEncoder earlyAck = new HeldEncoder();
    private final SessionOpenedEncoder sessionOpened = new SessionOpenedEncoder();
    private final CommandAnswerEncoder commandAnswer = new CommandAnswerEncoder();
    private final MarketOpenedEncoder marketOpened = new MarketOpenedEncoder();
    private final SessionClosedEncoder sessionClosed = new SessionClosedEncoder();

    boolean earlyAck(final ClientSession session, final long marketId, final PendingAppends pending, final long position)
    {
        final OutboundStream stream = session.stream;
        if (!stream.claim(EARLY_ACK_LENGTH))
        {
            return false;
        }

        earlyAck.wrapAndApplyHeader(stream.buffer(), stream.offset(), header)
            .marketId(marketId)
            .clientSequence(pending.clientSequence(position))
            .epoch(pending.epoch(position))
            .txid(pending.txid(position));
        stream.commit();

        return true;
    }

    boolean durable(
        final ClientSession session,
        final int w,
        final long marketId,
        final PendingAppends pending,
        final long position,
        final int count,
        final long nowNs)
    {
        final OutboundStream stream = session.stream;
        if (!stream.claim(count > 1 ? RANGE_BYTES : OUTCOME_LENGTH))
        {
            return false;
        }

        outcome.wrapAndApplyHeader(stream.buffer(), stream.offset(), header)
            .kind(OutcomeKind.DURABLE)
            .code(RefusalCode.NONE)
            .w((short)w)
            .marketId(marketId)
            .clientSequence(pending.clientSequence(position))
            .epoch(pending.epoch(position))
            .txid(pending.txid(position))
            .hlc(pending.hlc(position))
            .ownerTimeNs(pending.ownerTimeNs(position))
            .walTimeNs(pending.walTimeNs(position))
            .journalTimeNs(pending.journalTimeNs(position))
            .standbyTimeNs(pending.standbyTimeNs(position))
            .outcomeTimeNs(nowNs)
            .repeated(pending.isRepeated(position) ? BooleanType.T : BooleanType.F);
        if (count > 1) // An OutcomeRange starts with the fields of its first Outcome.
        {
            range.wrapAndApplyHeader(stream.buffer(), stream.offset(), header).appendCount(count);
        }
        stream.commit();

        return true;
    }

    /**
     * Sends DURABLE for the retry of a committed append. The outcome has no timestamp, because the deduplication table does not
     * store it.
     */
    boolean durableRetry(
        final ClientSession session,
        final int w,
        final long marketId,
        final long clientSequence,
        final long txid,
        final long epoch,
        final long nowNs)
    {
        return withoutTimes(
            session,
            OutcomeKind.DURABLE,
            RefusalCode.NONE,
            w,
            marketId,
            clientSequence,
            epoch,
            txid,
            BooleanType.T,
            nowNs);
    }

    boolean notDurable(
        final ClientSession session,
        final OutcomeKind kind,
        final RefusalCode code,
        final long marketId,
        final long clientSequence,
        final long nowNs)
    {
        return withoutTimes(session, kind, code, 0, marketId, clientSequence, 0, 0, BooleanType.F, nowNs);
    }

    private boolean withoutTimes(
        final ClientSession session,
        final OutcomeKind kind,
        final RefusalCode code,
        final int w,
        final long marketId,
        final long clientSequence,
        final long epoch,
        final long txid,
        final BooleanType isRepeated,
        final long nowNs)
    {
        final OutboundStream stream = session.stream;
        if (!stream.claim(OUTCOME_LENGTH))
        {
            return false;
        }

        outcome.wrapAndApplyHeader(stream.buffer(), stream.offset(), header)
            .kind(kind)
            .code(code)
            .w((short)w)
            .marketId(marketId)
            .clientSequence(clientSequence)
            .epoch(epoch)
            .txid(txid)
            .hlc(0)
            .ownerTimeNs(nowNs)
            .walTimeNs(0)
            .journalTimeNs(0)
            .standbyTimeNs(0)
            .outcomeTimeNs(nowNs)
            .repeated(isRepeated);
        stream.commit();

        return true;
    }

    boolean sessionOpened(
        final OutboundStream stream,
        final RefusalCode code,
        final long correlationId,
        final long sessionId,
        final long clientId,
        final OwnerConfig config)
    {
        sessionOpened.wrapAndApplyHeader(staging, 0, header)
            .code(code)
            .correlationId(correlationId)
            .clientSession(sessionId)
            .clientId(clientId)
            .frameLengthMax(config.frameLengthMax())
            .windowMax(config.clientWindowMax())
            .nodeId(config.nodeId())
            .nodeName(config.nodeName());

        return stream.offer(staging, 0, sessionOpened.limit());
    }

    boolean marketOpened(
        final ClientSession session,
        final RefusalCode code,
        final long correlationId,
        final ServedMarket market,
        final MarketLog log,
        final long incarnation)
    {
        return marketOpened(
            session, code, correlationId, market, log, incarnation, market.reportedOwnerNodeId(), market.ownerName());
    }

    /** Sends a MarketOpened that names the given node as the owner, which is used to announce the next owner. */
    boolean marketOpened(
        final ClientSession session,
        final RefusalCode code,
        final long correlationId,
        final ServedMarket market,
        final MarketLog log,
        final long incarnation,
        final int ownerNodeId,
        final String ownerName)
    {
        marketOpened.wrapAndApplyHeader(staging, 0, header)
            .code(code)
            .correlationId(correlationId)
            .marketId(log.marketId())
            .epoch(market.epoch())
            .w((short)market.w())
            .ownerNodeId(ownerNodeId)
            .incarnation(incarnation)
            .lastSequence(log.history().clients().lastSequence(session.clientId))
            .ownerName(ownerName);

        return session.stream.offer(staging, 0, marketOpened.limit());
    }

    boolean features(final ClientSession session)
    {
        return session.stream.offer(staging, 0, new SessionFeaturesEncoder().wrapAndApplyHeader(staging, 0, header)
            .clientSession(session.id)
            .features(Features.APPEND_BATCH | Features.OUTCOME_RANGE | Features.MARKET_CLOSED).limit());
    }

    /** Responds to a request for a market that this node does not serve, or serves under a different name. */
    boolean noMarket(
        final ClientSession session, final RefusalCode code, final long correlationId, final long marketId)
    {
        marketOpened.wrapAndApplyHeader(staging, 0, header)
            .code(code)
            .correlationId(correlationId)
            .marketId(marketId)
            .epoch(0)
            .w((short)0)
            .ownerNodeId(0)
            .incarnation(0)
            .lastSequence(0)
            .ownerName("");

        return session.stream.offer(staging, 0, marketOpened.limit());
    }

    public boolean commandAnswer(
        final ClientSession session,
        final CommandCode code,
        final long correlationId,
        final long marketId,
        final long epoch,
        final long durationNs,
        final int w,
        final String text,
        final String ownerName,
        final String standbyName)
    {
        final byte[] textBytes = text.getBytes(StandardCharsets.UTF_8);
        commandAnswer.wrapAndApplyHeader(staging, 0, header)
            .code(code)
            .correlationId(correlationId)
            .marketId(marketId)
            .epoch(epoch)
            .durationNs(durationNs)
            .w((short)w)
            .putText(textBytes, 0, Math.min(textBytes.length, TEXT_LENGTH_MAX))
            .ownerName(ownerName)
            .standbyName(standbyName);

        return session.stream.offer(staging, 0, commandAnswer.limit());
    }

    boolean sessionClosed(final ClientSession session, final RefusalCode code)
    {
        sessionClosed.wrapAndApplyHeader(staging, 0, header)
            .code(code)
            .clientSession(session.id);

        return session.stream.offer(staging, 0, sessionClosed.limit());
    }
}
