package io.belay.replication.feed;

import io.belay.journal.CommonPoint;
import io.belay.journal.EpochChain;
import io.belay.replication.log.MarketLog;
import io.belay.replication.log.OwnerNode;
import io.belay.sbe.lease.ReadLeaseRequestEncoder;
import io.belay.sbe.wal.BooleanType;
import io.belay.sbe.wal.Claim;
import io.belay.sbe.wal.HeartbeatEncoder;
import io.belay.sbe.wal.MarketOpenEncoder;
import io.belay.sbe.wal.MatchEncoder;
import io.belay.sbe.wal.MessageHeaderEncoder;
import io.belay.sbe.wal.TailRequestEncoder;
import io.belay.transport.OutboundStream;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import io.belay.wire.Features;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Encodes the session messages and heartbeats that an owner sends on one WAL stream, and resends stored entries. Each method that
 * sends returns false if the stream is back pressured.
 */
public final class WalPublisher
{
    private final OwnerNode node;
    private final OutboundStream stream;
    private final EntryBundler bundler;
    private final ExpandableArrayBuffer staging = new ExpandableArrayBuffer(1024);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final MarketOpenEncoder marketOpen = new MarketOpenEncoder();
    private final MatchEncoder match = new MatchEncoder();
    private final TailRequestEncoder tailRequest = new TailRequestEncoder();
    private final HeartbeatEncoder heartbeat = new HeartbeatEncoder();
    private final io.belay.sbe.lease.MessageHeaderEncoder leaseHeader = new io.belay.sbe.lease.MessageHeaderEncoder();
    private final ReadLeaseRequestEncoder leaseRequest = new ReadLeaseRequestEncoder();
    private HeartbeatEncoder.MarketsEncoder heartbeatMarkets;
    private boolean allowsBundles;
    private boolean allowsBatches;
    /** Whether the last session message or heartbeat was back pressured. New bundles would keep taking its room. */
    private boolean isMessageWaiting;
    /** Whether a bundle was forced past the limit for bulk data. No other is begun until the stream has accepted an entry. */
    private boolean isOverLimit;

    public WalPublisher(final OwnerNode node, final OutboundStream stream)
    {
        this.node = node;
        this.stream = stream;
        bundler = new EntryBundler(stream);
    }

    void onReplicaFeatures(final long features)
    {
        allowsBundles = Features.has(features, Features.ENTRY_BUNDLE);
        allowsBatches = Features.has(features, Features.WAL_BATCH);
    }

    /** Returns the length of the longest batch that may be resent now, or 0 if the replica accepts none. */
    int batchLengthMax()
    {
        return allowsBatches ? stream.bulkLengthMax() : 0;
    }

    /**
     * Returns the maximum entry length that the stream can carry. A journal may contain longer entries, written when the Aeron
     * term length was larger.
     */
    int entryLengthMax()
    {
        return stream.messageLengthMax();
    }

    /** Resends an entry or batch, byte for byte, leaving room for live entries. It may be buffered until {@link #flush}. */
    boolean resend(final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean isAccepted = !isMessageWaiting && (bundle(buffer, offset, length) ||
            (flush() && (bundle(buffer, offset, length) || stream.offerBulk(buffer, offset, length))));
        isOverLimit &= !isAccepted;

        return isAccepted;
    }

    private boolean bundle(final DirectBuffer buffer, final int offset, final int length)
    {
        return allowsBundles && !isOverLimit && bundler.add(buffer, offset, length);
    }

    boolean hasBufferedEntries()
    {
        return !bundler.isEmpty();
    }

    /** Sends the entries that {@link #resend} has buffered. Returns true if none remain. */
    boolean flush()
    {
        return bundler.flush(false);
    }

    /** Buffered entries go first: a heartbeat declares them as sent, and they must not become part of a later session. */
    private boolean offerStaged(final int length)
    {
        isOverLimit |= !flush();
        final boolean isSent = bundler.flush(true) && stream.offer(staging, 0, length);
        isMessageWaiting = allowsBundles && !isSent;

        return isSent;
    }

    /** Returns the maximum length of an entry that this owner may write. */
    public int localEntryLengthMax()
    {
        return node.config().frameLengthMax() + Entry.FRAME_BYTES_OFFSET;
    }

    public boolean marketOpen(
        final MarketLog log,
        final int replicaNodeId,
        final long session,
        final long epoch,
        final Claim claim,
        final long localJournalId)
    {
        final EpochChain chain = log.chain();
        marketOpen.wrapAndApplyHeader(staging, 0, header)
            .session(session)
            .marketId(log.marketId())
            .epoch(epoch)
            .lastPosition(log.lastPosition())
            .lastTxid(log.lastTxid())
            .committedTxid(log.committedTxid())
            .ownerJournalId(localJournalId)
            .ownerInstance(node.instance())
            .ownerNodeId(node.id())
            .replicaNodeId(replicaNodeId)
            .entryLengthMax(localEntryLengthMax())
            .claim(claim)
            .originJournalId(CommonPoint.origin(chain));

        final int first = chain.firstStated();
        final MarketOpenEncoder.ChainEncoder element = marketOpen.chainCount(chain.size() - first);
        for (int i = first; i < chain.size(); i++)
        {
            element.next()
                .epoch(chain.epoch(i))
                .position(chain.position(i))
                .firstTxid(chain.firstTxid(i))
                .ownerJournalId(chain.ownerJournalId(i))
                .established(chain.isEstablished(i) ? BooleanType.T : BooleanType.F);
        }

        return offerStaged(marketOpen.limit());
    }

    public boolean match(final long marketId, final ReplicaSlot slot, final long commonPosition, final long commonTxid)
    {
        match.wrapAndApplyHeader(staging, 0, header)
            .session(slot.session)
            .marketId(marketId)
            .epoch(slot.epoch)
            .commonPosition(commonPosition)
            .commonTxid(commonTxid)
            .replicaNodeId(slot.nodeId);

        return offerStaged(match.limit());
    }

    boolean tailRequest(final long marketId, final ReplicaSlot slot, final long fromPosition)
    {
        tailRequest.wrapAndApplyHeader(staging, 0, header)
            .session(slot.session)
            .marketId(marketId)
            .epoch(slot.epoch)
            .fromPosition(fromPosition)
            .replicaNodeId(slot.nodeId);

        return offerStaged(tailRequest.limit());
    }

    /** Requests a read lease from all replicas that receive the stream. The request is dropped under back pressure. */
    public void readLeaseRequest(final long marketId, final long epoch, final long sendTimeNs, final long sendTimeMs)
    {
        leaseRequest.wrapAndApplyHeader(staging, 0, leaseHeader)
            .marketId(marketId)
            .epoch(epoch)
            .sendTimeNs(sendTimeNs)
            .sendTimeMs(sendTimeMs);
        stream.offer(staging, 0, leaseRequest.limit());
    }

    /**
     * Begins a heartbeat, to which {@link #heartbeatMarket} must then add each market. The first element is a pseudo-market that
     * tells the replica that this owner accepts several acknowledgements in one message. Earlier versions ignore that element.
     *
     * @param earlyAckMask one bit per market, lowest bit first, that is set if replicas should send early acknowledgements.
     */
    void beginHeartbeat(final int marketCount, final long earlyAckMask)
    {
        heartbeat.wrapAndApplyHeader(staging, 0, header)
            .ownerInstance(node.instance())
            .ownerNodeId(node.id());
        heartbeatMarkets = heartbeat.marketsCount(1 + marketCount);
        heartbeatMarkets.next()
            .marketId(MarketId.NONE)
            .session(0)
            .epoch(Epoch.NONE)
            .position(earlyAckMask)
            .txid(Features.PROBE_TXID)
            .committedTxid(0);
    }

    void heartbeatMarket(final MarketLog log, final long session, final long sentPosition)
    {
        heartbeatMarkets.next()
            .marketId(log.marketId())
            .session(session)
            .epoch(log.epoch())
            .position(sentPosition)
            .txid(log.lastTxid())
            .committedTxid(log.committedTxid());
    }

    boolean endHeartbeat()
    {
        return offerStaged(heartbeat.limit());
    }
}
