package io.belay.replication.feed;

import io.belay.journal.Watermarks;
import io.belay.replication.client.OutcomeSender;
import io.belay.replication.log.MarketLog;
import io.belay.replication.log.Term;
import io.belay.sbe.wal.ResponseCode;

import java.util.function.Consumer;

/**
 * Counts the acknowledgements of one market's replicas, and advances the committed position.
 * <p>
 * Invariants: an entry is committed only when it is fsynced at W replicas with distinct journal ids, one of which is the local
 * journal; and nothing is committed in an epoch before that epoch is established.
 */
public final class Quorum
{
    private final ReplicatedMarket market;
    private final MarketLog log;
    private final Watermarks watermarks;
    private final OutcomeSender outcomes;
    private final ReplicaSlot local;
    private StandbyFeed standby;
    private int w;
    private int wMin = 1;
    /** Whether the term is established, at a W at which the market may commit. */
    private boolean isEstablished;

    public Quorum(final ReplicatedMarket market, final ReplicaSlot local, final OutcomeSender outcomes)
    {
        this.market = market;
        this.local = local;
        this.outcomes = outcomes;
        log = market.log();
        watermarks = market.sharedState().watermarks();
    }

    /** Sets the lowest W at which entries are committed. Must be called before the first term. */
    public void requireW(final int lowestW)
    {
        wMin = lowestW;
    }

    /** Returns the slot of the local journal, which is treated as an ordinary replica. */
    public ReplicaSlot local()
    {
        return local;
    }

    /** Returns the feed of the standby, or of the node that is catching up to become the standby; null if there is none. */
    public StandbyFeed standby()
    {
        return standby;
    }

    /** Ends the current feed, and starts replicating over the given link unless it is null. */
    public void replicateTo(final OwnerLink link, final long nowNs, final long retryIntervalNs)
    {
        if (null != standby)
        {
            standby.end();
        }

        standby = null == link ? null : new StandbyFeed(market, link, nowNs, retryIntervalNs);
    }

    /** Returns the slot of a node, or null if the node is not a replica. */
    public ReplicaSlot ofNode(final int nodeId)
    {
        return nodeId == local.nodeId ? local : null != standby && nodeId == standby.slot().nodeId ? standby.slot() : null;
    }

    /** Begins a term. Nothing is committed until its EpochStart is fsynced at the replicas that the term requires (rule R3). */
    public void begin(final Term term)
    {
        w = term.establishingW();
        isEstablished = false;
        outcomes.begin(Math.max(term.w(), wMin)); // Outcomes of the previous term may still be back pressured.
    }

    public void establish(final Term term, final long nowNs)
    {
        assert committedPosition() >= log.epochStartPosition() : "the epoch that starts at position " +
            log.epochStartPosition() + " is established, but only position " + committedPosition() + " is committed";

        w = term.w();
        isEstablished = w >= wMin;
        advance(nowNs);
    }

    /** Returns the highest position that is fsynced at all replicas that the current term requires. */
    public long committedPosition()
    {
        return committedPosition(w, local, null == standby ? null : standby.slot());
    }

    /**
     * Returns the highest position that is fsynced at W replicas with distinct journal ids, or 0 if there is none. The standby
     * may be null.
     */
    static long committedPosition(final int w, final ReplicaSlot local, final ReplicaSlot standby)
    {
        final long localPosition = local.isMatched() ? local.ackedPosition : 0;
        if (1 == w)
        {
            return localPosition; // At W=1 only the local journal counts, never a standby that is catching up (rule R11).
        }

        if (null == standby || !standby.isMatched() || standby.journalId == local.journalId)
        {
            return 0;
        }

        return Math.min(localPosition, standby.ackedPosition);
    }

    /**
     * Handles an acknowledgement, or a replica's report that it could not store an entry. The message is ignored unless its
     * session, epoch and journal id are current (rule R9).
     */
    public void onAck(
        final ResponseCode code,
        final long epoch,
        final long position,
        final long journalId,
        final long session,
        final long nowNs)
    {
        final ReplicaSlot slot = ofSession(session);
        if (null == slot || epoch != slot.epoch || journalId != slot.journalId)
        {
            return;
        }

        if (ResponseCode.OK != code)
        {
            if (slot != local && standby.isFetchingTail())
            {
                // Retention may have deleted those entries since the last request.
                market.sharedStateWriter().triggerSnapshotRequest();
            }

            market.reject(
                slot, ResponseCode.BAD_FRAME == code ? ReplicaErrorMessages.CANNOT_READ : ReplicaErrorMessages.CANNOT_STORE,
                null);
        }
        else if (slot.isMatched() && position > log.lastPosition())
        {
            market.reject(slot, "the replica acknowledged position " + position + ", but the last position written is " +
                log.lastPosition(), null);
        }
        else if (slot.isMatched())
        {
            recordAck(slot, position, nowNs);
        }
    }

    /** Handles an early acknowledgement: the replica has appended entries, but has not fsynced them yet. */
    public void onEarlyAck(final long epoch, final long position, final long journalId, final long session)
    {
        final ReplicaSlot slot = ofSession(session);
        if (null != slot && slot.isMatched() && slot.epoch == epoch && slot.journalId == journalId &&
            position <= log.lastPosition())
        {
            slot.earlyAckedPosition = Math.max(slot.earlyAckedPosition, position);
            sendEarlyAcks();
        }
    }

    /**
     * Sends clients the early acknowledgements for entries that both replicas have received. None are sent at W=1, where a single
     * crash could lose the entry.
     */
    private void sendEarlyAcks()
    {
        if (isEstablished && 2 == w && null != standby && standby.slot().journalId != local.journalId)
        {
            outcomes.earlyAcks().sendUpTo(Math.min(receivedPosition(local), receivedPosition(standby.slot())));
        }
    }

    private static long receivedPosition(final ReplicaSlot slot)
    {
        return slot.isMatched() ? Math.max(slot.earlyAckedPosition, slot.ackedPosition) : 0;
    }

    /** Returns the slot with the given session, or null. */
    public ReplicaSlot ofSession(final long session)
    {
        return 0 == session ? null : session == local.session ? local :
            null != standby && session == standby.slot().session ? standby.slot() : null;
    }

    private void recordAck(final ReplicaSlot slot, final long position, final long nowNs)
    {
        if (slot != local)
        {
            standby.link().onSessionActivity(nowNs);
        }

        if (position <= slot.ackedPosition)
        {
            return;
        }

        if (slot == local)
        {
            outcomes.pending().recordJournalAckTime(slot.ackedPosition + 1, position, nowNs);
        }
        else if (log.isWrittenTo(standby.link().entries))
        {
            outcomes.pending().recordStandbyAckTime(slot.ackedPosition + 1, position, nowNs);
        }

        slot.ackedPosition = position;
        advance(nowNs);
        watermarks.onReplicaStored(position);

        // Without early acknowledgements from a replica there is nothing to add: the committed entries already have outcomes.
        if (0 != local.earlyAckedPosition || (null != standby && 0 != standby.slot().earlyAckedPosition))
        {
            sendEarlyAcks();
        }
    }

    private void advance(final long nowNs)
    {
        if (isEstablished)
        {
            final long committed = committedPosition();
            assert committed <= local.ackedPosition :
                "position " + committed + " is committed, but the local journal has acknowledged only " + local.ackedPosition;
            log.onCommitted(committed);
            if (committed > log.epochStartPosition()) // By then the local journal has recorded that the epoch is established.
            {
                watermarks.commit(committed);
            }

            outcomes.advance(committed, nowNs);
        }
    }

    /** See {@link io.belay.journal.HeapLayout}. */
    public void listHotObjects(final Consumer<Object> list)
    {
        list.accept(this);
        list.accept(local);
        watermarks.listHotObjects(list);
        outcomes.outcomeTimes().listHotObjects(list);
        if (null != standby)
        {
            list.accept(standby);
            list.accept(standby.slot());
        }
    }
}
