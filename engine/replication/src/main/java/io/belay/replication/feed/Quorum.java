package io.belay.replication.feed;

import io.belay.journal.Watermarks;
import io.belay.replication.client.AppendAnswers;
import io.belay.replication.log.MarketLog;
import io.belay.replication.log.Term;
import io.belay.sbe.wal.ResponseCode;

import java.util.function.Consumer;

/**
 * Counts what the disks of one market acknowledge: what W of them hold is committed, and answered.
 */
public final class Quorum
{
    private final FedMarket market;
    private final MarketLog log;
    private final Watermarks marks;
    private final AppendAnswers answers;
    private final ReplicaSlot own;
    private StandbyFeed standby;
    private int w;
    private boolean isEstablished;

    public Quorum(final FedMarket market, final ReplicaSlot own, final AppendAnswers answers)
    {
        this.market = market;
        this.own = own;
        this.answers = answers;
        log = market.log();
        marks = market.place().marks();
    }

    /** The own journal, as a replica like the other. */
    public ReplicaSlot own()
    {
        return own;
    }

    /** The feed of the standby, or of who shall become it; null when there is none. */
    public StandbyFeed standby()
    {
        return standby;
    }

    /** From now on a node is fed by a link, and no other; null for nobody. */
    public void feed(final OwnerLink link, final long nowNs, final long retryIntervalNs)
    {
        if (null != standby)
        {
            standby.end();
        }

        standby = null == link ? null : new StandbyFeed(market, link, nowNs, retryIntervalNs);
    }

    /** The replica of a node, or null. */
    public ReplicaSlot ofNode(final int nodeId)
    {
        return nodeId == own.nodeId ? own : null != standby && nodeId == standby.slot().nodeId ? standby.slot() : null;
    }

    /** A term begins: nothing is committed until the disks that must hold its start do. */
    public void begin(final Term term)
    {
        w = term.establishingW();
        isEstablished = false;
        answers.begin(term.w());
    }

    public void establish(final Term term, final long nowNs)
    {
        assert committedPosition() >= log.epochStartPosition() : "the epoch that starts at position " +
            log.epochStartPosition() + " is established, but only position " + committedPosition() + " is committed";

        w = term.w();
        isEstablished = true;
        advance(nowNs);
    }

    /** The position that is durable where the present term asks for it. */
    public long committedPosition()
    {
        return committedPosition(w, own, null == standby ? null : standby.slot());
    }

    /** The highest position that is durable on W replicas with different journals, 0 when none is. The standby may be null. */
    static long committedPosition(final int w, final ReplicaSlot own, final ReplicaSlot standby)
    {
        final long ownPosition = own.isMatched() ? own.ackedPosition : 0;
        if (1 == w)
        {
            return ownPosition; // A standby that catches up must not count alone: see rule R11.
        }

        if (null == standby || !standby.isMatched() || standby.journalId == own.journalId)
        {
            return 0;
        }

        return Math.min(ownPosition, standby.ackedPosition);
    }

    /** A replica made entries durable, or could not take one. */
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
            if (slot != own && standby.isPulling())
            {
                market.notes().seekSnapshot(); // Its journal may have retired those entries since it was asked last.
            }

            market.reject(
                slot, ResponseCode.BAD_FRAME == code ? ReplicaWords.CANNOT_READ : ReplicaWords.CANNOT_STORE, null);
        }
        else if (slot.isMatched() && position > log.lastPosition())
        {
            market.reject(slot, "it says that it holds position " + position + ", but " + log.lastPosition() +
                " is the last one written", null);
        }
        else if (slot.isMatched())
        {
            count(slot, position, nowNs);
        }
    }

    /** A replica has appended entries, and syncs them next. */
    public void onHeld(final long epoch, final long position, final long journalId, final long session)
    {
        final ReplicaSlot slot = ofSession(session);
        if (null != slot && slot.isMatched() && slot.epoch == epoch && slot.journalId == journalId &&
            position <= log.lastPosition())
        {
            slot.heldPosition = Math.max(slot.heldPosition, position);
            tellHeld();
        }
    }

    /** At W=1 nothing is held: one death would lose it. */
    private void tellHeld()
    {
        if (isEstablished && 2 == w && null != standby && standby.slot().journalId != own.journalId)
        {
            answers.held().tell(Math.min(heldBy(own), heldBy(standby.slot())));
        }
    }

    private static long heldBy(final ReplicaSlot slot)
    {
        return slot.isMatched() ? Math.max(slot.heldPosition, slot.ackedPosition) : 0;
    }

    /** The replica that has a session, or null. */
    private ReplicaSlot ofSession(final long session)
    {
        return 0 == session ? null : session == own.session ? own :
            null != standby && session == standby.slot().session ? standby.slot() : null;
    }

    private void count(final ReplicaSlot slot, final long position, final long nowNs)
    {
        if (slot != own)
        {
            standby.link().heardInSession(nowNs);
        }

        if (position <= slot.ackedPosition)
        {
            return;
        }

        if (slot == own)
        {
            answers.pending().noteJournal(slot.ackedPosition + 1, position, nowNs);
        }
        else if (log.isWrittenTo(standby.link().entries))
        {
            answers.pending().noteStandby(slot.ackedPosition + 1, position, nowNs);
        }

        slot.ackedPosition = position;
        advance(nowNs);
        marks.stored(position);

        // Unless a replica reports held entries, only committed ones are known to be held, and those were just answered.
        if (0 != own.heldPosition || (null != standby && 0 != standby.slot().heldPosition))
        {
            tellHeld();
        }
    }

    private void advance(final long nowNs)
    {
        if (isEstablished)
        {
            final long committed = committedPosition();
            assert committed <= own.ackedPosition :
                "position " + committed + " is committed, but the local journal has acknowledged only " + own.ackedPosition;
            log.onCommitted(committed);
            if (committed > log.epochStartPosition()) // The own journal knows by then that the epoch is established.
            {
                marks.commit(committed);
            }

            answers.advance(committed, nowNs);
        }
    }

    /** See {@link io.belay.journal.HeapLayout}. */
    public void listHotObjects(final Consumer<Object> list)
    {
        list.accept(this);
        list.accept(own);
        marks.listHotObjects(list);
        answers.outcomeTimes().listHotObjects(list);
        if (null != standby)
        {
            list.accept(standby);
            list.accept(standby.slot());
        }
    }
}
