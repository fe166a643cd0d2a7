package io.belay.replication.feed;

import io.belay.journal.CommonPoint;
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
    private final FedMarket market;
    private final MarketLog log;
    private final OwnerLink link;
    private final ReplicaSlot slot;
    private final TailPull tailPull;
    private Supply supply = Supply.LACKING;
    private long matchedPosition;

    /** The replica's progress in catching up with the local log. */
    private enum Supply
    {
        /** The logs have not been compared yet, or nothing is being sent. */
        LACKING,
        /** The missing entries are being sent. */
        CATCHING_UP,
        /** All missing entries are in the stream, ahead of any entry that is written later. */
        CAUGHT_UP
    }

    public StandbyFeed(final FedMarket market, final OwnerLink link, final long nowNs, final long retryIntervalNs)
    {
        this.market = market;
        this.link = link;
        log = market.log();
        slot = new ReplicaSlot(link.standbyNodeId, nowNs);
        tailPull = new TailPull(market, link, slot, retryIntervalNs);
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

    FedMarket market()
    {
        return market;
    }

    /** Stops replicating and detaches the feed from its link. */
    public void end()
    {
        lose(Long.MAX_VALUE);
        link.feeds.remove(this);
    }

    /** Returns whether the replica has every entry written so far, or will receive it before any new entry. */
    public boolean isReady()
    {
        return Supply.CAUGHT_UP == supply && slot.isMatched();
    }

    /**
     * Returns the position up to which all entries have been sent in this session, or 0 if there is none. Heartbeats carry this
     * position, so that the replica can detect lost messages, including a lost Match.
     */
    long promisedPosition()
    {
        if (!slot.isMatched())
        {
            return 0;
        }

        if (Supply.CATCHING_UP == supply)
        {
            return link.catchUp.sentPosition(this);
        }

        return log.isWrittenTo(link.entries) ? log.lastPosition() : matchedPosition;
    }

    /** Returns whether entries that the local journal lacks are being fetched from the replica. */
    public boolean isPulling()
    {
        return tailPull.isOpen();
    }

    /**
     * Returns the number of entries still to be sent to a replica that is catching up, or {@code Long.MAX_VALUE} if it is
     * unknown.
     */
    public long lagEntries()
    {
        return switch (supply)
        {
            case LACKING -> Long.MAX_VALUE;
            case CATCHING_UP -> slot.isMatched() ? link.catchUp.remaining(this) : Long.MAX_VALUE;
            case CAUGHT_UP -> 0;
        };
    }

    /** Returns whether the replica has fsynced all entries up to a position. */
    public boolean isLevelWith(final long position)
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
        if (Supply.CATCHING_UP == supply)
        {
            return 0;
        }

        final MarketHistory history = log.history();
        final long last = history.lastPosition();
        final long common = CommonPoint.position(history.chain(), last, slot.chain, slot.statedPosition);
        if (common == last && slot.statedPosition > last && market.isBetweenTerms())
        {
            return market.mayTakeFrom(slot.chain, nowNs) ? tailPull.drive(nowNs) : 0;
        }

        if (0 == slot.statedPosition && last > 0 && market.isBetweenTerms() && !market.mayBegin(nowNs))
        {
            return 0; // Catching up from a possibly outdated log would erase the evidence that the replica was empty.
        }

        if (market.isBetweenTerms() && !isAllHeld())
        {
            market.reject(slot, ReplicaWords.NO_HOLDER, null);

            return 1;
        }

        if (common == last)
        {
            final boolean isMatched = onCommonPoint(common, history.lastTxid());
            supply = isMatched ? Supply.CAUGHT_UP : Supply.LACKING;

            return isMatched ? 1 : 0;
        }

        if (history.chain().basePosition() == common && !onCommonPoint(common, history.chain().baseTxid()))
        {
            return 0;
        }

        supply = Supply.CATCHING_UP;
        link.catchUp.join(this, common);

        return 1;
    }

    /**
     * Returns whether every acknowledged entry is in the local journal, or in the standby's journal, from which the tail has
     * already been fetched. That holds if either journal was a replica in the newest epoch.
     */
    private boolean isAllHeld()
    {
        final EpochChain chain = log.chain();

        return chain.isEmpty() || chain.isNewestHeldBy(market.own().journalId) || chain.isNewestHeldBy(slot.journalId);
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
        market.notes().heldElsewhere(commonPosition);

        return true;
    }

    void onCaughtUp()
    {
        supply = Supply.CAUGHT_UP;
    }

    /**
     * Fails the catch-up because retention has deleted the local entries up to a position. If the standby has all frames up to
     * that position, it lacks only control entries, and a summary of them is offered to it. Otherwise it needs an application
     * snapshot.
     */
    void onRetired(final long lackedPosition, final long position, final long txid)
    {
        if (txid <= slot.statedTxid)
        {
            market.notes().retired(SnapshotHead.ofEntries(log.history(), position, txid, market.own().journalId));
        }

        onCatchUpFailed("position " + lackedPosition + " is no longer stored, and the standby cannot continue without it", null);
    }

    void onCatchUpFailed(final String why, final RuntimeException cause)
    {
        market.reject(slot, "catch-up needs entries that the local journal cannot supply: " + why, cause);
    }

    /** Handles an entry fetched from the standby. Returns false under back pressure. */
    public boolean onTailEntry(final DirectBuffer buffer, final int offset, final int length, final long nowNs)
    {
        if (!tailPull.isOpen())
        {
            return true;
        }

        final boolean isTaken = tailPull.onEntry(buffer, offset, length, nowNs);
        if (log.lastPosition() >= slot.statedPosition)
        {
            lose(nowNs); // One status may not cover the whole log, so request another; match once nothing remains.
        }

        return isTaken;
    }

    public void stated(final Statement said)
    {
        slot.stated(said.journalId, said.position);
        slot.statedTxid = said.txid;
        slot.chain.clear();
        for (int i = 0; i < said.chain.size(); i++)
        {
            slot.chain.addFrom(said.chain, i);
        }

        supply = Supply.LACKING;
        tailPull.close();
    }

    public void lose(final long retryTimeNs)
    {
        slot.close(retryTimeNs);
        supply = Supply.LACKING;
        tailPull.close();
        link.catchUp.leave(this);
    }
}
