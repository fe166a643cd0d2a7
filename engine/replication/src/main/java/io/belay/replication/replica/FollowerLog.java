package io.belay.replication.replica;

import io.belay.journal.CommonPoint;
import io.belay.journal.EntryOrder;
import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.replication.FrameSink;
import io.belay.replication.log.ReplicationException;
import io.belay.sbe.repair.FollowerStatusEncoder;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;

/**
 * Stores the committed entries that a follower receives. Where the local log already has an entry, the two are compared. A
 * different local entry can never be committed, unless a promotion was forced, so it is superseded with all that follow it.
 */
final class FollowerLog
{
    private final ReplicaMarket market;
    private final MarketHistory history;
    private final FrameSink sink;
    private final ReplicaJournalWriter writer;
    private final UnsyncedMarkets unsynced;
    private final ErrorHandler errorHandler;
    private final Crc32c crc = new Crc32c();
    private final FrameBatch batch = new FrameBatch();
    /** The local log is known to equal the owner's committed log up to this position. */
    private long verifiedPosition;
    private long divergedTxid;

    enum Result
    {
        STORED,
        /** An earlier entry was lost, or this one is corrupt. */
        GAP,
        /** The local log has other entries here, which only an operator may discard. */
        DIVERGED,
        /** The entry cannot be stored. The cause has been reported. */
        FAILED
    }

    FollowerLog(
        final ReplicaMarket market,
        final FrameSink sink,
        final ReplicaJournalWriter writer,
        final UnsyncedMarkets unsynced,
        final ErrorHandler errorHandler)
    {
        this.market = market;
        this.sink = sink;
        this.writer = writer;
        this.unsynced = unsynced;
        this.errorHandler = errorHandler;
        history = market.history;
    }

    long verifiedPosition()
    {
        return verifiedPosition;
    }

    boolean hasFailed()
    {
        return sink.isFailed();
    }

    /** Describes the entries that made the log diverge. */
    String describeDivergedEntries()
    {
        return describeEntriesAfter(divergedTxid - 1);
    }

    String describeEntriesAfter(final long txid)
    {
        return txid >= history.lastTxid() ? "entries up to position " + history.lastPosition() :
            "txids " + (txid + 1) + " to " + history.lastTxid();
    }

    /** Encodes the newest local epoch that is not above a limit, and where the local log leaves it. */
    void encodeEpoch(final FollowerStatusEncoder.MarketsEncoder status, final long epochMax)
    {
        final EpochChain chain = history.chain();
        int i = chain.size() - 1;
        while (i >= 0 && (chain.epoch(i) > epochMax || chain.isTrimmed(i)))
        {
            i--;
        }

        status.originJournalId(CommonPoint.origin(chain))
            .epoch(i < 0 ? Epoch.NONE : chain.epoch(i))
            .epochPosition(i < 0 ? 0 : chain.position(i))
            .epochJournalId(i < 0 ? 0 : chain.ownerJournalId(i))
            .endPosition(i < 0 ? 0 : i + 1 < chain.size() ? chain.position(i + 1) - 1 : history.lastPosition());
    }

    /** Begins after a position up to which the owner has found the two logs equal and committed. */
    void beginAfter(final long commonPosition)
    {
        verifiedPosition = Math.min(commonPosition, history.lastPosition());
        if (verifiedPosition == history.lastPosition())
        {
            onVerified(verifiedPosition, history.lastTxid());
        }
    }

    /** Supersedes committed entries at an operator's request. Does nothing if the log cannot have such an end. */
    void truncate(final long position, final long txid)
    {
        final EpochChain chain = history.chain();
        if (position >= Math.max(1, chain.basePosition()) && txid >= chain.baseTxid() && txid < position &&
            txid < history.lastTxid() && history.lastTxid() - txid <= history.lastPosition() - position &&
            !chain.isTrimmedAt(position))
        {
            market.onFollowedEpoch(history.lastEpoch());
            market.truncateCommittedTo(txid);
            unsynced.add(market);
            writer.supersede(market, position, txid);
        }
    }

    Result onEntry(final DirectBuffer buffer, final int offset, final int length)
    {
        final long position = Entry.position(buffer, offset);
        if (position > verifiedPosition + 1 || !crc.matches(buffer, offset, length))
        {
            return Result.GAP;
        }

        if (position > history.lastPosition())
        {
            return append(buffer, offset, length);
        }

        if (FrameBatch.TEMPLATE_ID == Entry.templateId(buffer, offset))
        {
            return onFrames(buffer, offset);
        }

        if (isStored(buffer, offset))
        {
            onVerified(Math.max(verifiedPosition, position), Entry.lastTxid(buffer, offset));
            return Result.STORED;
        }

        final Result result = supersedeAfter(position - 1, Entry.txidBefore(buffer, offset));

        return Result.STORED == result ? append(buffer, offset, length) : result;
    }

    private Result onFrames(final DirectBuffer buffer, final int offset)
    {
        Result result = Result.STORED;
        batch.wrap(buffer, offset);
        while (Result.STORED == result && batch.next())
        {
            result = onEntry(batch.frame(), 0, batch.frameLength());
        }

        return result;
    }

    /** An epoch has one writer, so an epoch and a position identify an entry. A replaced disk can reuse the number. */
    private boolean isStored(final DirectBuffer buffer, final int offset)
    {
        final EpochChain chain = history.chain();
        final long epoch = Entry.epoch(buffer, offset);
        final long position = Entry.position(buffer, offset);

        return chain.hasTrimmed(epoch, position) || (epoch == chain.epochAt(position) &&
            (Entry.EPOCH_START != Entry.templateId(buffer, offset) ||
            Entry.firstWord(buffer, offset) == chain.ownerJournalId(chain.indexOf(epoch))));
    }

    /** Supersedes the entries after a common point, unless they may have been acknowledged and no operator accepts the loss. */
    Result supersedeAfter(final long commonPosition, final long commonTxid)
    {
        final boolean needsOperator = !market.maySupersedeAfter(commonPosition, commonTxid);
        final boolean isLossAccepted = market.sharedState.followerProgress().isLossAccepted();
        divergedTxid = commonTxid + 1;
        if (history.chain().isTrimmedAt(commonPosition) || (needsOperator && !isLossAccepted))
        {
            return Result.DIVERGED;
        }

        if (needsOperator)
        {
            errorHandler.onError(new ReplicationException("market " + market.name + ": " + describeDivergedEntries() +
                " are discarded because an operator has accepted the loss; the journal keeps them, marked as superseded", null));
            market.truncateCommittedTo(commonTxid);
        }

        verifiedPosition = commonPosition;
        unsynced.add(market);

        return writer.supersede(market, commonPosition, commonTxid) ? Result.STORED : Result.FAILED;
    }

    private Result append(final DirectBuffer buffer, final int offset, final int length)
    {
        if (!EntryOrder.continues(history, Long.MAX_VALUE, buffer, offset))
        {
            errorHandler.onError(
                new IllegalStateException("market " + market.name + EntryOrder.describeViolation(history, buffer, offset)));
            return Result.FAILED;
        }

        final boolean isStored = FrameBatch.TEMPLATE_ID == Entry.templateId(buffer, offset) ?
            writer.append(market, batch.wrap(buffer, offset)) : writer.append(market, buffer, offset, length);
        market.onFollowedEpoch(history.lastEpoch());
        onVerified(history.lastPosition(), history.lastTxid());

        return isStored ? Result.STORED : Result.FAILED;
    }

    /** Local readers learn of the commit with the next fsync. */
    private void onVerified(final long position, final long txid)
    {
        verifiedPosition = position;
        market.confirmCommitted(txid);
        unsynced.add(market);
    }
}
