package io.belay.replication.replica;

import io.belay.journal.CommonPoint;
import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.replication.log.MarketShelf;
import io.belay.sbe.wal.ResponseCode;
import io.belay.sbe.wal.StateReason;
import io.belay.wire.Epoch;

import java.util.function.Consumer;

/**
 * What a replica keeps of one market: whom it follows, what is durable, what it still owes the owner.
 */
public final class ReplicaMarket
{
    public final long marketId;
    final String name;
    public final MarketHistory history;
    public final MarketShelf.Place place;
    final MarketShelf.Place.JournalNotes notes;

    private ReplicaState state = ReplicaState.IDLE;
    /** Owners with a lower one are refused. On the disk once the first entry of that epoch is. */
    public long fenceEpoch;
    long fenceInstance;
    long source;
    public long session;
    public long sessionEpoch = Epoch.NONE;
    public int ownerNodeId;
    int statedFrom;
    /** Whether an operator accepts that this replica drops what the session's owner lacks. */
    boolean isGivingUp;

    public long durableEpoch;
    private long heardCommittedTxid;
    private long keptCommittedTxid;
    /** Until the owner says otherwise. */
    private boolean isFed = true;

    /** Whether the owner of this session wants to hear of entries before their sync. */
    boolean isHeldWanted;
    boolean isHeldOwed;
    boolean dirty;
    boolean queued;
    boolean ackOwed;
    ResponseCode ackCode = ResponseCode.OK;
    StateReason statementOwed = StateReason.NULL_VAL;
    long statementSession;
    ResponseCode statementCode = ResponseCode.OK;

    public ReplicaMarket(
        final long marketId,
        final String name,
        final MarketHistory history,
        final MarketShelf.Place place,
        final int ownerNodeId)
    {
        this.marketId = marketId;
        this.name = name;
        this.history = history;
        this.place = place;
        notes = place.new JournalNotes();
        this.ownerNodeId = ownerNodeId;
        fenceEpoch = history.highestEpoch();
        noteDurable();
    }

    public ReplicaState state()
    {
        return state;
    }

    void become(final ReplicaState next)
    {
        if (!state.canBecome(next))
        {
            throw new IllegalStateException("market " + name + ": " + state + " cannot become " + next);
        }

        state = next;
    }

    /** A fence that fell would let a deposed owner in again. */
    void raiseFence(final long epoch, final long ownerInstance)
    {
        if (epoch < fenceEpoch)
        {
            throw new IllegalStateException("market " + name + ": the fence cannot fall from epoch " +
                Epoch.toString(fenceEpoch) + " to " + Epoch.toString(epoch));
        }

        fenceEpoch = epoch;
        fenceInstance = ownerInstance;
    }

    /** Lets the other agents know the epochs: one was established, or given up. */
    public void tellEpochs()
    {
        final EpochChain copy = new EpochChain();
        copy.addFirst(history.chain(), history.chain().size());
        copy.base(history.chain().basePosition(), history.chain().baseTxid());
        notes.know(copy);
    }

    /** All that is appended is durable now. */
    void noteDurable()
    {
        assert keptCommittedTxid <= history.lastTxid() :
            "market " + name + ": committed txid " + keptCommittedTxid + " is above the last one stored, " + history.lastTxid();

        durableEpoch = history.lastEpoch();
        notes.hold(history.lastPosition(), history.lastTxid(), Math.max(keptCommittedTxid, committedTxid()));
    }

    /**
     * The owner of this session speaks.
     *
     * @param committedTxid    highest one that it knows to be committed.
     * @param promisedPosition up to where it has sent all to this node, 0 when it does not feed it.
     */
    void hear(final long committedTxid, final long promisedPosition)
    {
        heardCommittedTxid = Math.max(heardCommittedTxid, committedTxid);
        isFed = promisedPosition > 0;
    }

    /** Whether this node follows an owner that has committed more than is here, or does not feed it now. */
    public boolean isBehind()
    {
        return ReplicaState.MATCHED == state && (!isFed || heardCommittedTxid > place.durableTxid());
    }

    /**
     * Forgets what an earlier owner said: only the matched prefix of this session may be trusted. What an earlier
     * session had matched stays known, so that it is never superseded.
     */
    void forgetCommitted()
    {
        keptCommittedTxid = Math.max(keptCommittedTxid, committedTxid());
        heardCommittedTxid = 0;
    }

    void forgetCommittedBehind(final long txid)
    {
        keptCommittedTxid = Math.min(keptCommittedTxid, txid);
    }

    /**
     * Whether what lies behind a common point may be superseded: nothing that is known to be committed, and no epoch
     * that was established.
     */
    boolean maySupersedeBehind(final long commonPosition, final long commonTxid)
    {
        return commonTxid >= Math.max(keptCommittedTxid, history.committedTxid()) &&
            !CommonPoint.isEstablishedFrom(history.chain(), commonPosition + 1);
    }

    /** Whether no frame lies from a position on: then none can be missing there, whatever this journal has kept. */
    boolean isWithoutFramesFrom(final long position)
    {
        final EpochChain chain = history.chain();
        int i = 0;
        while (i < chain.size() && chain.firstTxid(i) <= history.lastTxid())
        {
            i++;
        }

        return i < chain.size() && position >= chain.position(i);
    }

    /** Index behind the last epoch that one message states. */
    int statedTo()
    {
        return Math.min(history.chain().size(), statedFrom + EpochChain.STATED_COUNT_MAX);
    }

    /** Up to where the stated epochs go: what lies behind them is stated when the owner has come so far. */
    long statedPosition()
    {
        final EpochChain chain = history.chain();

        return statedTo() < chain.size() ? chain.position(statedTo()) - 1 : history.lastPosition();
    }

    long statedTxid()
    {
        final EpochChain chain = history.chain();

        return statedTo() < chain.size() ? chain.firstTxid(statedTo()) - 1 : history.lastTxid();
    }

    /** Highest txid known to be committed: what the owner of this session said, as far as it is matched and appended. */
    public long committedTxid()
    {
        final long heard = ReplicaState.MATCHED == state ? heardCommittedTxid : 0;

        return Math.min(Math.max(heard, history.committedTxid()), history.lastTxid());
    }

    /** See {@link io.belay.journal.HeapLayout}. */
    void listHotObjects(final Consumer<Object> list)
    {
        list.accept(this);
        list.accept(notes);
        list.accept(place);
        place.marks().listHotObjects(list);
        history.listHotObjects(list);
    }
}
