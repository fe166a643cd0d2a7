package io.belay.replication.log;

import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.journal.Sha256;
import io.belay.journal.StoredSnapshot;
import io.belay.sbe.wal.BooleanType;
import io.belay.sbe.wal.CeilingLeaseEncoder;
import io.belay.sbe.wal.ClientSessionEncoder;
import io.belay.sbe.wal.EpochEstablishedEncoder;
import io.belay.sbe.wal.EpochStartEncoder;
import io.belay.sbe.wal.MessageHeaderEncoder;
import io.belay.sbe.wal.SnapshotMarkEncoder;
import io.belay.sbe.wal.WalFrameEncoder;
import io.belay.transport.OutboundStream;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import io.belay.wire.FrameBatchBuilder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes the entries that an owner writes to one WAL stream. Each method that sends returns false or null if the stream is back
 * pressured.
 */
public final class EntryPublisher
{
    private final int ownerNodeId;
    private final OutboundStream stream;
    private final Crc32c crc = new Crc32c();
    private final ExpandableArrayBuffer staging = new ExpandableArrayBuffer(1024);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final WalFrameEncoder frame = new WalFrameEncoder();
    private final EpochStartEncoder epochStart = new EpochStartEncoder();
    private final EpochEstablishedEncoder established = new EpochEstablishedEncoder();
    private final EpochEstablishedEncoder prefix = new EpochEstablishedEncoder();
    private final CeilingLeaseEncoder ceilingLease = new CeilingLeaseEncoder();
    private final ClientSessionEncoder clientSession = new ClientSessionEncoder();
    private final SnapshotMarkEncoder snapshotMark = new SnapshotMarkEncoder();
    private final FrameBatchBuilder builder = new FrameBatchBuilder();
    private int batchLengthMax;
    /**
     * Set when the stream rejects a batch. No further batch is built until the stream accepts a single frame, to avoid wasted
     * work.
     */
    private boolean isFull;

    public EntryPublisher(final int ownerNodeId, final OutboundStream stream)
    {
        this.ownerNodeId = ownerNodeId;
        this.stream = stream;
    }

    /** Creates an encoder without a stream, for callers that append control entries directly to a journal. */
    EntryPublisher(final int ownerNodeId)
    {
        this(ownerNodeId, null);
    }

    /** Sets whether every replica on this stream accepts batches. */
    public void allowBatches(final boolean isAllowed)
    {
        batchLengthMax = isAllowed ? Math.min(FrameBatch.LENGTH_MAX, stream.messageLengthMax()) : 0;
    }

    int batchLengthMax()
    {
        return isFull ? 0 : batchLengthMax;
    }

    /** Sends the first frames of a run as one message. Returns the batch, which is valid until the next call, or null. */
    FrameBatch batch(final EntryNumbers first, final FrameRun run, final int count)
    {
        builder.begin(run.isCompact())
            .marketId(first.marketId)
            .epoch(first.epoch)
            .position(first.position)
            .txid(first.txid)
            .committedTxid(first.committedTxid)
            .hlc(first.hlc)
            .clientId(run.clientId())
            .clientSequence(run.firstSequence());
        run.addTo(builder, count);
        final FrameBatch batch = builder.end();
        isFull = !stream.offer(batch.buffer(), batch.offset(), batch.length());

        return isFull ? null : batch;
    }

    boolean frame(
        final EntryNumbers numbers,
        final long clientId,
        final long clientSequence,
        final DirectBuffer source,
        final int sourceOffset,
        final int sourceLength)
    {
        final int length = Entry.FRAME_BYTES_OFFSET + sourceLength;
        final boolean isClaimed = length <= stream.claimLengthMax();
        if (isClaimed && !stream.claim(length))
        {
            return false;
        }

        final MutableDirectBuffer buffer = isClaimed ? stream.buffer() : staging;
        final int offset = isClaimed ? stream.offset() : 0;
        buffer.checkLimit(offset + length);
        frame.wrapAndApplyHeader(buffer, offset, header)
            .marketId(numbers.marketId)
            .epoch(numbers.epoch)
            .position(numbers.position)
            .txid(numbers.txid)
            .committedTxid(numbers.committedTxid)
            .hlc(numbers.hlc)
            .clientId(clientId)
            .clientSequence(clientSequence)
            .crc32c(0)
            .putBytes(source, sourceOffset, sourceLength);
        crc.seal(buffer, offset, length);
        if (isClaimed)
        {
            stream.commit();
        }
        isFull = !isClaimed && !stream.offer(staging, 0, length);

        return !isFull;
    }

    DirectBuffer epochStart(
        final EntryNumbers numbers,
        final Term term,
        final MarketHistory history,
        final long ceilingMs,
        final long ownerJournalId,
        final long standbyJournalId)
    {
        final EpochChain chain = history.chain();
        epochStart.wrapAndApplyHeader(staging, 0, header)
            .ownerJournalId(ownerJournalId)
            .standbyJournalId(standbyJournalId)
            .previousEpoch(history.lastEpoch())
            .ceiling(ceilingMs)
            .ownerNodeId(ownerNodeId)
            .standbyNodeId(term.partnerNodeId())
            .w((short)term.w())
            .alone(term.alone())
            .lossAccepted(term.lossAccepted() ? BooleanType.T : BooleanType.F)
            .vouched(term.wipeConfirmed() ? BooleanType.T : BooleanType.F);

        final int first = chain.firstStated();
        final EpochStartEncoder.ChainEncoder element = epochStart.chainCount(chain.size() - first);
        for (int i = first; i < chain.size(); i++)
        {
            element.next()
                .epoch(chain.epoch(i))
                .position(chain.position(i))
                .firstTxid(chain.firstTxid(i))
                .established(chain.isEstablished(i) ? BooleanType.T : BooleanType.F);
        }

        return offerEntry(numbers, epochStart.limit());
    }

    DirectBuffer established(
        final EntryNumbers numbers, final long ownerJournalId, final long standbyJournalId)
    {
        established.wrapAndApplyHeader(staging, 0, header)
            .ownerJournalId(ownerJournalId)
            .standbyJournalId(standbyJournalId);

        return offerEntry(numbers, established.limit());
    }

    /** Writes an entry that raises the clock ceiling, and declares the owner's windows unless they are 0. */
    DirectBuffer ceilingLease(final EntryNumbers numbers, final long ceilingMs, final long windows)
    {
        ceilingLease.wrapAndApplyHeader(staging, 0, header)
            .ceiling(ceilingMs)
            .reserved(windows);

        return offerEntry(numbers, ceilingLease.limit());
    }

    /** Writes an entry that fences all earlier incarnations of a client. */
    DirectBuffer clientSession(final EntryNumbers numbers, final long clientId, final long incarnation)
    {
        clientSession.wrapAndApplyHeader(staging, 0, header)
            .clientId(clientId)
            .incarnation(incarnation);

        return offerEntry(numbers, clientSession.limit());
    }

    /** Writes an entry that records a stored snapshot. */
    DirectBuffer snapshotMark(final EntryNumbers numbers, final StoredSnapshot snapshot)
    {
        snapshotMark.wrapAndApplyHeader(staging, 0, header)
            .snapshotTxid(snapshot.txid())
            .bytesLength(snapshot.bytesLength())
            .snapshotPosition(snapshot.position())
            .snapshotEpoch(snapshot.epoch())
            .putSha256(snapshot.sha256().bytes(), 0, Sha256.LENGTH);

        return offerEntry(numbers, snapshotMark.limit());
    }

    /**
     * Completes and sends the staged control entry. All entry types have their common fields at the same offsets. Returns the
     * entry, which is valid until the next call, or null under back pressure.
     */
    private DirectBuffer offerEntry(final EntryNumbers numbers, final int length)
    {
        prefix.wrap(staging, Entry.HEADER_LENGTH)
            .marketId(numbers.marketId)
            .epoch(numbers.epoch)
            .position(numbers.position)
            .txid(numbers.txid)
            .committedTxid(numbers.committedTxid)
            .hlc(numbers.hlc)
            .crc32c(0);
        crc.seal(staging, 0, length);

        return null == stream ? new UnsafeBuffer(staging, 0, length) : stream.offer(staging, 0, length) ? staging : null;
    }
}
