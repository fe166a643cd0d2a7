package io.belay.replication.feed;

import io.belay.journal.CommonPoint;
import io.belay.journal.CorruptJournalException;
import io.belay.journal.EntryRetiredException;
import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.journal.SnapshotHead;
import io.belay.replication.log.MarketLog;
import org.agrona.DirectBuffer;

/**
 * Replicates one market to the remote replica: the term's standby, or the node that is catching up to become it. The feed opens a
 * session, matches the logs and catches the replica up, and repeats these steps whenever the session is lost.
 */
public final class StandbyFeed
{
    private static final String CANNOT_SUPPLY = "catch-up needs entries that the local journal cannot supply: ";

    private final ReplicatedMarket market;
    private final MarketLog log;
    private final OwnerLink link;
    private final ReplicaSlot slot;
    private final TailFetcher tailFetcher;
    private CatchUpState catchUpState = CatchUpState.NOT_STARTED;
    private long matchedPosition;
    private long awaitedPosition;

    /** The replica's progress in catching up with the local log. */
    private enum CatchUpState
    {
        /** The logs have not been compared yet, or nothing is being sent. */
        NOT_STARTED,
        /** The missing entries are being sent. */
        CATCHING_UP,
        /** All missing entries are in the stream, ahead of any entry that is written later. */
        CAUGHT_UP
    }

    public StandbyFeed(final ReplicatedMarket market, final OwnerLink link, final long nowNs, final long retryIntervalNs)
    {
        this.market = market;
        this.link = link;
        log = market.log();
        slot = new ReplicaSlot(link.standbyNodeId, nowNs);
        tailFetcher = new TailFetcher(market, link, slot, retryIntervalNs);
        link.feeds.add(this);
    }

    public ReplicaSlot slot()
    {
        return slot;
    }

    public OwnerLink link()
    {
        return link;
    }

    ReplicatedMarket market()
    {
        return market;
    }

    /** Stops replicating and detaches the feed from its link. */
    public void end()
    {
        endSession(Long.MAX_VALUE);
        link.feeds.remove(this);
    }

    /** Returns whether the replica has every entry written so far, or will receive it before any new entry. */
    public boolean isReady()
    {
        return CatchUpState.CAUGHT_UP == catchUpState && slot.isMatched();
    }

    /**
     * Returns the position up to which all entries have been sent in this session, or 0 if there is none. Heartbeats carry this
     * position, so that the replica can detect lost messages, including a lost Match.
     */
    public long sentPosition()
    {
        if (!slot.isMatched())
        {
            return 0;
        }

        if (CatchUpState.CATCHING_UP == catchUpState)
        {
            return link.catchUp.sentPosition(this);
        }

        return log.isWrittenTo(link.entries) ? log.lastPosition() : matchedPosition;
    }

    /** Returns whether entries that the local journal lacks are being fetched from the replica. */
    public boolean isFetchingTail()
    {
        return tailFetcher.isOpen();
    }

    /**
     * Returns the number of entries still to be sent to a replica that is catching up, or {@code Long.MAX_VALUE} if it is
     * unknown.
     */
    public long lagEntries()
    {
        return switch (catchUpState)
        {
            case NOT_STARTED -> Long.MAX_VALUE;
            case CATCHING_UP -> slot.isMatched() ? link.catchUp.remaining(this) : Long.MAX_VALUE;
            case CAUGHT_UP -> 0;
        };
    }

    /** Returns whether a market that accepts no appends is waiting for the catch-up of this one to end. */
    public boolean isDelayingStoppedMarket()
    {
        return CatchUpState.CATCHING_UP == catchUpState && link.catchUp.isStoppedMarketWaiting();
    }

    /**
     * Holds back the catch-up until the replica has acknowledged what has been sent so far. Does nothing in the middle of a
     * backlog, because all markets share one reader.
     */
    public void awaitAck()
    {
        if (link.catchUp.isNearEndOfJournal())
        {
            awaitedPosition = sentPosition();
        }
    }

    boolean isAwaitingAck()
    {
        return slot.ackedPosition < awaitedPosition;
    }

    /** Returns whether the replica has fsynced all entries up to a position. */
    public boolean hasAcked(final long position)
    {
        return slot.isMatched() && slot.ackedPosition >= position;
    }

    public int drive(final long nowNs)
    {
        if (!link.isAlive())
        {
            return 0;
        }

        return switch (slot.state())
        {
            case CLOSED, OPENING -> market.open(slot, link, nowNs);
            case STATED -> match(nowNs);
            case MATCHED -> 0;
        };
    }

    private int match(final long nowNs)
    {
        if (CatchUpState.CATCHING_UP == catchUpState)
        {
            return 0;
        }

        final MarketHistory history = log.history();
        final long last = history.lastPosition();
        final long common = CommonPoint.position(history.chain(), last, slot.chain, slot.reportedPosition);
        if (common == last && slot.reportedPosition > last && market.isBetweenTerms())
        {
            return restoreFrom(last + 1, nowNs);
        }

        if (market.isBetweenTerms() && CommonPoint.isTrimmedPrefix(history.chain(), slot.chain))
        {
            // The standby has deleted that position, so it responds by offering a snapshot or a summary, which replaces the tail.
            return restoreFrom(history.chain().position(history.chain().newestEstablished()), nowNs);
        }

        if (0 == slot.reportedPosition && last > 0 && market.isBetweenTerms() && !market.mayBegin(nowNs))
        {
            return 0; // Catching up from a possibly outdated log would erase the evidence that the replica was empty.
        }

        if (market.isBetweenTerms() && !hasAllAcknowledged())
        {
            market.reject(slot, ReplicaErrorMessages.NO_COMPLETE_REPLICA, null);

            return 1;
        }

        if (common == last)
        {
            final boolean isMatched = onCommonPoint(common, history.lastTxid());
            catchUpState = isMatched ? CatchUpState.CAUGHT_UP : CatchUpState.NOT_STARTED;

            return isMatched ? 1 : 0;
        }

        if (history.chain().basePosition() == common && !onCommonPoint(common, history.chain().baseTxid()))
        {
            return 0;
        }

        catchUpState = CatchUpState.CATCHING_UP;
        link.catchUp.add(this, common);

        return 1;
    }

    private int restoreFrom(final long position, final long nowNs)
    {
        return market.mayRestoreFrom(slot.chain, nowNs) ? tailFetcher.drive(position, nowNs) : 0;
    }

    /**
     * Returns whether every acknowledged entry is in the local journal, or in the standby's journal, from which the tail has
     * already been fetched. That holds if either journal was a replica in the newest epoch.
     */
    private boolean hasAllAcknowledged()
    {
        final EpochChain chain = log.chain();

        return chain.isEmpty() || chain.isNewestHeldBy(market.local().journalId) || chain.isNewestHeldBy(slot.journalId);
    }

    /** Matches the standby at the common point, once its txid is known. Returns false if the Match is back pressured. */
    boolean onCommonPoint(final long commonPosition, final long commonTxid)
    {
        if (!link.publisher.match(log.marketId(), slot, commonPosition, commonTxid))
        {
            return false;
        }

        slot.matched();
        matchedPosition = commonPosition;
        awaitedPosition = 0;
        market.sharedStateWriter().onReplicaMatched(commonPosition);

        return true;
    }

    void onCaughtUp()
    {
        catchUpState = CatchUpState.CAUGHT_UP;
    }

    /**
     * Fails the catch-up because retention has deleted the local entries up to a position. If the standby has all frames up to
     * that position, it lacks only control entries, and a summary of them is offered to it. Otherwise it needs a snapshot or,
     * in a plain stream, a placeholder that is made from that summary.
     */
    void onEntriesDeleted(final long missingPosition, final long position, final long txid)
    {
        offerSummary(position, txid);
        market.postponeCatchUp(slot, CANNOT_SUPPLY + "position " + missingPosition + " is no longer stored. The standby " +
            "continues automatically if it lacks no frame, the market is a plain stream, or a snapshot covers the gap. " +
            "Otherwise, store a snapshot");
    }

    /** Fails the catch-up at unreadable entries that end at a position. The standby continues as if they had been deleted. */
    void onEntriesDamaged(final long position, final long txid, final CorruptJournalException damage)
    {
        offerSummary(position, txid);
        market.sharedStateWriter().onEntriesDamaged(position, txid);
        onCatchUpFailed("the entries that end at position " + position + " are damaged. The standby continues once they are " +
            "repaired, or from a snapshot at or after txid " + txid + ". Keep this journal: it may be the only copy", damage);
    }

    private void offerSummary(final long position, final long txid)
    {
        market.sharedStateWriter()
            .setDeletedEntriesSummary(SnapshotHead.ofEntries(log.history(), position, txid, market.local().journalId));
    }

    void onCatchUpFailed(final String reason, final RuntimeException cause)
    {
        if (cause instanceof EntryRetiredException)
        {
            market.postponeCatchUp(slot, "retention has overtaken the catch-up, which starts again");
        }
        else
        {
            market.reject(slot, CANNOT_SUPPLY + reason, cause);
        }
    }

    /** Handles an entry fetched from the standby. Returns false under back pressure. */
    public boolean onTailEntry(final DirectBuffer buffer, final int offset, final int length, final long nowNs)
    {
        if (!tailFetcher.isOpen())
        {
            return true;
        }

        final boolean isConsumed = tailFetcher.onEntry(buffer, offset, length, nowNs);
        if (log.lastPosition() >= slot.reportedPosition)
        {
            endSession(nowNs); // One status may not cover the whole log, so request another; match once nothing remains.
        }

        return isConsumed;
    }

    public void onStatus(final ReplicaStatus status)
    {
        slot.onStatus(status.journalId, status.position);
        slot.chain.clear();
        for (int i = 0; i < status.chain.size(); i++)
        {
            slot.chain.addFrom(status.chain, i);
        }

        catchUpState = CatchUpState.NOT_STARTED;
        tailFetcher.close();
    }

    public void endSession(final long retryTimeNs)
    {
        slot.close(retryTimeNs);
        catchUpState = CatchUpState.NOT_STARTED;
        tailFetcher.close();
        link.catchUp.remove(this);
    }
}
