package io.belay.replication.replica;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.belay.journal.EpochChain;
import io.belay.sbe.lease.ReadLeaseRequestDecoder;
import io.belay.sbe.repair.EntryBundleDecoder;
import io.belay.sbe.wal.BooleanType;
import io.belay.sbe.wal.HeartbeatDecoder;
import io.belay.sbe.wal.MarketOpenDecoder;
import io.belay.sbe.wal.MatchDecoder;
import io.belay.sbe.wal.MessageHeaderDecoder;
import io.belay.sbe.wal.TailRequestDecoder;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.Features;
import io.belay.wire.FrameBatch;
import io.belay.wire.MarketId;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;

/**
 * Decodes the messages that owners send to a replica, and dispatches them to {@link ReplicaCore}.
 */
public final class WalAdapter
{
    private static final int BUNDLE_HEADER_LENGTH =
        Entry.HEADER_LENGTH + EntryBundleDecoder.BLOCK_LENGTH + EntryBundleDecoder.entriesHeaderLength();

    private final ReplicaCore core;
    private final ErrorHandler errorHandler;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MarketOpenDecoder marketOpen = new MarketOpenDecoder();
    private final MatchDecoder match = new MatchDecoder();
    private final TailRequestDecoder tailRequest = new TailRequestDecoder();
    private final HeartbeatDecoder heartbeat = new HeartbeatDecoder();
    private final io.belay.sbe.lease.MessageHeaderDecoder leaseHeader = new io.belay.sbe.lease.MessageHeaderDecoder();
    private final ReadLeaseRequestDecoder leaseRequest = new ReadLeaseRequestDecoder();
    private final EpochChain chain = new EpochChain();

    public WalAdapter(final ReplicaCore core, final ErrorHandler errorHandler)
    {
        this.core = core;
        this.errorHandler = errorHandler;
    }

    /**
     * Handles one message, which may be malformed. A malformed message or an exception in a handler is reported to the owner, and
     * does not stop the poll.
     */
    public void onMessage(final long source, final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean isBatch = length >= Entry.HEADER_LENGTH && FrameBatch.TEMPLATE_ID == Entry.templateId(buffer, offset);
        final Defect defect = isBatch ? FrameBatch.check(buffer, offset, length) : MessageGuard.check(buffer, offset, length);
        if (Defect.NONE != defect)
        {
            core.onMalformedMessage(source, marketIdOf(buffer, offset, length), defect.name());

            return;
        }

        try
        {
            dispatch(source, buffer, offset, length);
        }
        catch (final RuntimeException ex)
        {
            errorHandler.onError(ex);
            core.onHandlerFailed(source, marketIdOf(buffer, offset, length));
            if (MarketOpenDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
            {
                core.onOpenFailed(
                    marketOpen.session(), marketOpen.marketId(), marketOpen.epoch(), marketOpen.ownerNodeId());
            }
        }
    }

    private void dispatch(final long source, final DirectBuffer buffer, final int offset, final int length)
    {
        switch (Entry.templateId(buffer, offset))
        {
            case Entry.WAL_FRAME, Entry.EPOCH_START, Entry.EPOCH_ESTABLISHED, Entry.SNAPSHOT_MARK, Entry.CEILING_LEASE,
                Entry.CLIENT_SESSION, FrameBatch.TEMPLATE_ID -> core.onEntry(source, buffer, offset, length);
            case EntryBundleDecoder.TEMPLATE_ID -> onBundle(source, buffer, offset + BUNDLE_HEADER_LENGTH, offset + length);
            case HeartbeatDecoder.TEMPLATE_ID -> onHeartbeat(source, buffer, offset);
            case MarketOpenDecoder.TEMPLATE_ID -> onMarketOpen(source, buffer, offset);
            case MatchDecoder.TEMPLATE_ID -> onMatch(source, buffer, offset);
            case TailRequestDecoder.TEMPLATE_ID -> onTailRequest(source, buffer, offset);
            case ReadLeaseRequestDecoder.TEMPLATE_ID -> onReadLeaseRequest(source, buffer, offset);
            default -> core.onMalformedMessage(source, 0, Defect.UNKNOWN_TEMPLATE.name());
        }
    }

    /** Handles each entry like a message of its own. Entries that follow a malformed one are dropped, and show as a gap. */
    private void onBundle(final long source, final DirectBuffer buffer, final int firstOffset, final int limit)
    {
        int next = firstOffset;
        while (next < limit)
        {
            final int offset = next + Short.BYTES;
            final int length = offset > limit ? 0 : Short.toUnsignedInt(buffer.getShort(next, LITTLE_ENDIAN));
            final boolean isComplete = length >= Entry.HEADER_LENGTH && length <= limit - offset;
            if (!isComplete || !mayBeBundled(Entry.templateId(buffer, offset)))
            {
                core.onMalformedMessage(source, 0, (isComplete ? Defect.UNKNOWN_TEMPLATE : Defect.WRONG_LENGTH).name());

                return;
            }

            onMessage(source, buffer, offset, length);
            next = offset + length;
        }
    }

    private static boolean mayBeBundled(final int templateId)
    {
        return Entry.isEntry(templateId) || FrameBatch.TEMPLATE_ID == templateId;
    }

    /** Returns the market id from a possibly corrupt message, or 0 if the message is too short. */
    private static long marketIdOf(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < Entry.HEADER_LENGTH + 2 * Long.BYTES)
        {
            return 0;
        }

        return switch (Entry.templateId(buffer, offset))
        {
            case MarketOpenDecoder.TEMPLATE_ID, MatchDecoder.TEMPLATE_ID, TailRequestDecoder.TEMPLATE_ID ->
                Entry.marketId(buffer, offset + Long.BYTES); // The market id follows the session id.
            default -> Entry.marketId(buffer, offset);
        };
    }

    private void onMarketOpen(final long source, final DirectBuffer buffer, final int offset)
    {
        marketOpen.wrapAndApplyHeader(buffer, offset, header);
        if (marketOpen.replicaNodeId() != core.nodeId())
        {
            return;
        }

        chain.clear();
        for (final MarketOpenDecoder.ChainDecoder element : marketOpen.chain())
        {
            final long epoch = element.epoch();
            chain.add(epoch, element.position(), element.firstTxid(), element.ownerJournalId(), 0);
            if (BooleanType.T == element.established())
            {
                chain.establish(epoch);
            }
        }

        core.onMarketOpen(new MarketOpenRequest(
            source,
            marketOpen.session(),
            marketOpen.marketId(),
            marketOpen.epoch(),
            marketOpen.ownerInstance(),
            marketOpen.ownerNodeId(),
            marketOpen.claim(),
            marketOpen.entryLengthMax(),
            marketOpen.originJournalId(),
            chain));
    }

    private void onMatch(final long source, final DirectBuffer buffer, final int offset)
    {
        match.wrapAndApplyHeader(buffer, offset, header);
        if (match.replicaNodeId() == core.nodeId())
        {
            core.onMatch(source, match.session(), match.marketId(), match.commonPosition(), match.commonTxid());
        }
    }

    private void onTailRequest(final long source, final DirectBuffer buffer, final int offset)
    {
        tailRequest.wrapAndApplyHeader(buffer, offset, header);
        if (tailRequest.replicaNodeId() == core.nodeId())
        {
            core.onTailRequest(source, tailRequest.session(), tailRequest.marketId(), tailRequest.fromPosition());
        }
    }

    private void onReadLeaseRequest(final long source, final DirectBuffer buffer, final int offset)
    {
        leaseRequest.wrapAndApplyHeader(buffer, offset, leaseHeader);
        core.onReadLeaseRequest(
            source, leaseRequest.marketId(), leaseRequest.epoch(), leaseRequest.sendTimeNs(), leaseRequest.sendTimeMs());
    }

    private void onHeartbeat(final long source, final DirectBuffer buffer, final int offset)
    {
        heartbeat.wrapAndApplyHeader(buffer, offset, header);
        final int ownerNodeId = heartbeat.ownerNodeId();
        final boolean isStandby = ownerNodeId != core.nodeId(); // The owner's journal receives this stream too.
        boolean asksForFeatures = false;
        long earlyAckMask = 0;
        for (final HeartbeatDecoder.MarketsDecoder market : heartbeat.markets())
        {
            if (MarketId.NONE == market.marketId())
            {
                earlyAckMask = market.position();
                asksForFeatures = Features.PROBE_TXID == market.txid();
                core.onBatchedAcksSupported(heartbeat.ownerInstance(), ownerNodeId);
                continue;
            }

            core.onEarlyAcksWanted(source, market.marketId(), 0 != (earlyAckMask & 1));
            earlyAckMask >>>= 1;
            if (isStandby)
            {
                core.onHeartbeatMarket(
                    source, ownerNodeId, market.marketId(), market.session(), market.position(), market.committedTxid());
            }
        }

        if (isStandby)
        {
            core.onHeartbeat(heartbeat.ownerInstance(), ownerNodeId, asksForFeatures);
        }
    }
}
