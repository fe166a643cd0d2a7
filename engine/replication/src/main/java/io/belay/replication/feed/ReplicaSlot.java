package io.belay.replication.feed;

import io.belay.journal.EpochChain;

/**
 * What an owner knows of one replica of one market. Its position counts only in a session that is matched.
 */
public final class ReplicaSlot
{
    public final int nodeId;
    final EpochChain chain = new EpochChain();

    private State state = State.CLOSED;
    public long session;
    public long epoch;
    public long journalId;
    long statedPosition;
    long statedTxid;
    public long ackedPosition;
    /** Up to which it has said in this session that it is about to sync. */
    long heldPosition;
    public long retryTimeNs;
    /** Whether its journal is another cluster's. */
    public boolean isForeign;
    private long refusalTimeNs;
    private long refusalWaitNs;

    public enum State
    {
        /** To be opened when its time has come. */
        CLOSED,
        /** Asked; the answer is awaited. */
        OPENING,
        /** Has said what it holds. */
        STATED,
        /** The common point was sent; acks of this session count. */
        MATCHED
    }

    public ReplicaSlot(final int nodeId, final long openTimeNs)
    {
        this.nodeId = nodeId;
        retryTimeNs = openTimeNs;
    }

    public State state()
    {
        return state;
    }

    public boolean isMatched()
    {
        return State.MATCHED == state;
    }

    public void close(final long retryTimeNs)
    {
        state = State.CLOSED;
        session = 0;
        ackedPosition = 0;
        this.retryTimeNs = retryTimeNs;
    }

    public void opening(final long session, final long epoch, final long retryTimeNs)
    {
        heldPosition = 0;
        state = State.OPENING;
        this.session = session;
        this.epoch = epoch;
        this.retryTimeNs = retryTimeNs;
        ackedPosition = 0;
    }

    public void stated(final long journalId, final long position)
    {
        if (State.OPENING != state)
        {
            throw cannotBecome(State.STATED);
        }

        state = State.STATED;
        isForeign = false;
        this.journalId = journalId;
        statedPosition = position;
    }

    /**
     * When to try again what was refused: soon at first, then after twice as long each time, up to a bound. It begins anew
     * when nothing was refused for twice that bound.
     */
    public long retryTimeNs(final long nowNs, final long waitMaxNs)
    {
        final boolean isAgain = refusalWaitNs > 0 && nowNs - refusalTimeNs < 2 * waitMaxNs;
        refusalWaitNs = isAgain ? Math.min(2 * refusalWaitNs, waitMaxNs) : waitMaxNs / 16;
        refusalTimeNs = nowNs;

        return nowNs + refusalWaitNs;
    }

    /** Acks count from now on, for the journal that has stated: so it must have, in this session. */
    public void matched()
    {
        if (State.STATED != state && State.MATCHED != state)
        {
            throw cannotBecome(State.MATCHED);
        }

        state = State.MATCHED;
    }

    private IllegalStateException cannotBecome(final State next)
    {
        return new IllegalStateException("node " + nodeId + " in session " + session + ": " + state + " cannot become " + next);
    }
}
