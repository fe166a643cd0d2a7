package io.belay.replication.internal.followerfeed;

import io.belay.journal.CommonPoint;
import io.belay.journal.EpochChain;
import io.belay.journal.Journal;
import io.belay.replication.internal.follower.FollowerReport;
import io.belay.replication.log.SharedMarketStates;
import io.belay.sbe.repair.FollowerResponseCode;
import io.belay.sbe.repair.FollowerResponseEncoder;
import io.belay.sbe.repair.FollowerState;
import io.belay.sbe.repair.FollowerStatusDecoder;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;

import java.util.List;

/**
 * The owner's side of one follower's subscription to one market.
 * <p>
 * Invariant: the entries that are sent are committed, and continue a prefix that the follower is known to have. An entry that is
 * not committed yet waits in memory, so that a market without a quorum does not hold back the others.
 */
final class MarketFeed
{
    /** More uncommitted bytes end the subscription. The next one reads them again. */
    private static final int QUEUED_BYTES_MAX = 32 << 20;

    /** The scan that reads this market's entries, or null. */
    FeedScan scan;
    boolean isResponseDue;

    private final FeedContext context;
    private final Journal journal;
    private final long marketId;
    private final SharedMarketStates.SharedState sharedState;
    private final FollowerReport report;
    private final FeedPublisher publisher;
    private final List<MarketFeed> withQueuedEntries;
    private final EntryQueue queue = new EntryQueue();
    private final FrameBatch batch = new FrameBatch();
    private FollowerResponseCode code = FollowerResponseCode.PAUSED;
    private boolean isListedAsQueued;
    private long subscription;
    private long retryNs;
    /** The committed position, and an epoch chain that was read after it and therefore covers it. */
    private long committedPosition;
    private EpochChain chain;
    private long earlierEpoch;
    private long commonPosition;
    private long nextPosition;
    private long fromSequence;
    /** All entries up to this position are stored at or before this sequence. */
    private long checkedPosition;
    private long checkedSequence;

    MarketFeed(
        final FeedContext context,
        final long marketId,
        final SharedMarketStates.SharedState sharedState,
        final FollowerReport report,
        final FeedPublisher publisher,
        final List<MarketFeed> withQueuedEntries)
    {
        this.context = context;
        this.marketId = marketId;
        this.sharedState = sharedState;
        this.report = report;
        this.publisher = publisher;
        this.withQueuedEntries = withQueuedEntries;
        journal = context.journal();
    }

    boolean isStreaming()
    {
        return FollowerResponseCode.STREAMING == code;
    }

    boolean isWaitingForScan()
    {
        return isStreaming() && null == scan;
    }

    long fromSequence()
    {
        return fromSequence;
    }

    /** A follower whose next entry is already deleted needs a snapshot instead of old files. Thread-safe. */
    long neededSequence()
    {
        if (!report.hasReported())
        {
            return 1;
        }

        final long position = report.position() + 1;

        return position < journal.firstPosition(marketId) ? Long.MAX_VALUE : journal.sequenceNotAfter(marketId, position);
    }

    /** Returns whether to respond, which only the owner does, and not to the node that is or is becoming its standby. */
    boolean onStatus(final FollowerStatusDecoder.MarketsDecoder status, final long nowNs)
    {
        final long committed = sharedState.watermarks().committedPosition();
        final EpochChain current = sharedState.chain();
        // A node that owns the market in its own history does not report that it belongs to another cluster.
        final boolean isForeign = CommonPoint.isOtherCluster(CommonPoint.origin(current), status.originJournalId());
        report.update(
            isForeign ? FollowerState.FOREIGN : status.state(), status.durablePosition(), status.durableTxid(), committed, nowNs);
        sampleLag(nowNs);
        queue.shrink();
        if (!sharedState.isOwned() || report.nodeId() == sharedState.replicaNodeId())
        {
            end();
            return false;
        }

        if (0 == committed || context.nodeId() != Epoch.nodeId(current.epochAt(committed)))
        {
            return false; // A new term is starting.
        }

        advanceTo(committed, current);
        if (!wantsEntries(status.state()))
        {
            end();
            subscription = status.subscription();
        }
        else if (status.subscription() != subscription || FollowerResponseCode.PAUSED == code ||
            (!isStreaming() && nowNs - retryNs >= 0))
        {
            subscribe(status, nowNs);
        }
        else if (null != scan && scan.nextSequence() > checkedSequence)
        {
            checkForMissingEntries(nowNs);
        }

        return true;
    }

    void sampleLag(final long nowNs)
    {
        final long committed = sharedState.watermarks().committedPosition();
        report.sampleLag(committed > 0 ? committed : sharedState.durablePosition(), nowNs);
    }

    private static boolean wantsEntries(final FollowerState state)
    {
        return FollowerState.DIVERGED != state && FollowerState.FAILED != state;
    }

    private void advanceTo(final long committed, final EpochChain current)
    {
        if (null != chain && chain != current && chain.epochAt(committedPosition) != current.epochAt(committedPosition))
        {
            end(); // A forced promotion has replaced entries that were sent.
        }

        committedPosition = committed;
        chain = current;
    }

    private void subscribe(final FollowerStatusDecoder.MarketsDecoder status, final long nowNs)
    {
        end();
        subscription = status.subscription();
        final int index = chain.indexOf(status.epoch());
        if (CommonPoint.isOtherCluster(CommonPoint.origin(chain), status.originJournalId()))
        {
            stop(FollowerResponseCode.FOREIGN, nowNs);
        }
        else if (Epoch.NONE == status.epoch() || chain.hasTrimmed(status.epoch(), status.epochPosition()))
        {
            streamAfter(0); // The entries of a trimmed epoch are deleted, so this leads to a snapshot.
        }
        else if (index >= 0 && chain.position(index) == status.epochPosition() &&
            chain.ownerJournalId(index) == status.epochJournalId())
        {
            final long endPosition = index + 1 < chain.size() ? chain.position(index + 1) - 1 : committedPosition;
            streamAfter(Math.min(status.endPosition(), Math.min(endPosition, committedPosition)));
        }
        else
        {
            earlierEpoch = newestEpochBelow(status.epoch());
            stop(FollowerResponseCode.EARLIER_EPOCH, nowNs);
        }
    }

    /** A trimmed element stands for all epochs up to the next element. */
    private long newestEpochBelow(final long epoch)
    {
        int i = chain.size() - 1;
        while (i >= 0 && chain.epoch(i) >= epoch)
        {
            i--;
        }

        return i < 0 ? Epoch.NONE : chain.isTrimmed(i) ? epoch - 1 : chain.epoch(i);
    }

    private void streamAfter(final long position)
    {
        code = FollowerResponseCode.STREAMING;
        commonPosition = position;
        nextPosition = position + 1;
        fromSequence = journal.sequenceNotAfter(marketId, nextPosition);
        beginCheck();
    }

    private void beginCheck()
    {
        checkedPosition = committedPosition;
        checkedSequence = journal.durableSequence();
    }

    /** Detects a gap at the end of the journal, which no later entry reveals. */
    private void checkForMissingEntries(final long nowNs)
    {
        if (queue.isEmpty() && nextPosition <= checkedPosition)
        {
            onGap(checkedPosition, FollowerReport.UNKNOWN_TXID, nowNs);
        }

        beginCheck();
    }

    /** Ends the subscription. The next status renews it. */
    void end()
    {
        code = FollowerResponseCode.PAUSED;
        scan = null;
        queue.clear();
    }

    private void stop(final FollowerResponseCode reason, final long nowNs)
    {
        end();
        code = reason;
        retryNs = nowNs + context.timing().retryIntervalNs();
    }

    void encodeResponse(final FollowerResponseEncoder.MarketsEncoder response)
    {
        response.marketId(marketId)
            .subscription(subscription)
            .epoch(chain.epochAt(committedPosition))
            .committedPosition(committedPosition)
            .commonPosition(commonPosition)
            .sentPosition(nextPosition - 1)
            .earlierEpoch(earlierEpoch)
            .code(code);
    }

    /** Handles the market's next entry or batch in the journal, which may be superseded. */
    void onEntry(final DirectBuffer buffer, final int offset, final int length, final long nowNs)
    {
        if (queue.isEmpty() && send(buffer, offset, length, nowNs))
        {
            return;
        }

        queue.add(buffer, offset, length);
        if (queue.bytes() > QUEUED_BYTES_MAX)
        {
            end();
        }
        else if (!isListedAsQueued)
        {
            isListedAsQueued = true;
            withQueuedEntries.add(this);
        }
    }

    /** Returns true if no entry remains. The caller must then remove this market from its list. */
    boolean sendQueuedEntries(final long nowNs)
    {
        while (!queue.isEmpty() && send(queue.buffer(), queue.firstOffset(), queue.firstLength(), nowNs))
        {
            queue.removeFirst();
        }

        isListedAsQueued = !queue.isEmpty();

        return queue.isEmpty();
    }

    /** Sends or skips an entry or batch. Returns false if it must be offered again: it is uncommitted, or the stream is full. */
    private boolean send(final DirectBuffer buffer, final int offset, final int length, final long nowNs)
    {
        final boolean isBatch = FrameBatch.TEMPLATE_ID == Entry.templateId(buffer, offset);
        final long epoch = Entry.epoch(buffer, offset);
        final long first = Entry.position(buffer, offset);
        final long last = isBatch ? first + FrameBatch.count(buffer, offset) - 1 : first;
        if (last > committedPosition)
        {
            refreshCommittedPosition();
        }

        if (!isStreaming() || last < nextPosition)
        {
            return true;
        }

        if (first > committedPosition)
        {
            return epoch < chain.epochAt(committedPosition); // A later epoch has superseded it.
        }

        final boolean fits = length <= publisher.entryLengthMax();
        if (isBatch && (!fits || first != nextPosition || last > committedPosition || epoch != chain.epochAt(last)))
        {
            return sendFrames(buffer, offset, nowNs);
        }

        if (epoch != chain.epochAt(first) || first <= chain.basePosition())
        {
            return true;
        }

        if (first > nextPosition || !fits)
        {
            onGap(first - 1, Entry.txidBefore(buffer, offset), nowNs);
            return true;
        }

        final boolean isSent = publisher.add(buffer, offset, length);
        nextPosition = isSent ? last + 1 : nextPosition;

        return isSent;
    }

    private boolean sendFrames(final DirectBuffer buffer, final int offset, final long nowNs)
    {
        boolean isSent = true;
        batch.wrap(buffer, offset);
        while (isSent && batch.next())
        {
            isSent = send(batch.frame(), 0, batch.frameLength(), nowNs);
        }

        return isSent;
    }

    private void refreshCommittedPosition()
    {
        final long committed = sharedState.watermarks().committedPosition();
        if (committed > committedPosition)
        {
            advanceTo(committed, sharedState.chain());
        }
    }

    /** Entries that are damaged, and not deleted, are read again until they have been repaired. */
    private void onGap(final long lastPosition, final long lastTxid, final long nowNs)
    {
        final boolean isDeleted = nextPosition < journal.firstPosition(marketId) || nextPosition <= chain.basePosition();
        if (isDeleted)
        {
            report.onEntriesDeleted(lastPosition, lastTxid);
        }

        stop(isDeleted ? FollowerResponseCode.DELETED : FollowerResponseCode.UNREADABLE, nowNs);
    }
}
