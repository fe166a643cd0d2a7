package io.belay.replication.feed;

import io.belay.journal.EpochChain;

/**
 * The owner's record of the session and progress of one replica of one market. Invariant: the acknowledged position counts
 * towards a commit only while the session is matched, and restarts at 0 in each session (rules R9 and R10).
 */
public final class ReplicaSlot
{
    public final int nodeId;
    final EpochChain chain = new EpochChain();

    private State state = State.CLOSED;
    public long session;
    public long epoch;
    public long journalId;
    long reportedPosition;
    public long ackedPosition;
    /** The highest position that the replica has acknowledged early in this session. */
    long earlyAckedPosition;
    public long retryTimeNs;
    /** Whether the replica's journal belongs to another cluster. */
    public boolean isForeign;
    private long lastRejectionNs;
    private long backoffNs;

    public enum State
    {
        /** There is no session. One is opened at the retry time. */
        CLOSED,
        /** MarketOpen has been sent, and the replica's status is awaited. */
        OPENING,
        /** The replica has reported its status. */
        STATED,
        /** The common point has been sent, so acknowledgements in this session count. */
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
        earlyAckedPosition = 0;
        state = State.OPENING;
        this.session = session;
        this.epoch = epoch;
        this.retryTimeNs = retryTimeNs;
        ackedPosition = 0;
    }

    public void onStatus(final long journalId, final long position)
    {
        if (State.OPENING != state)
        {
            throw illegalTransition(State.STATED);
        }

        state = State.STATED;
        isForeign = false;
        this.journalId = journalId;
        reportedPosition = position;
    }

    /**
     * Records a rejection and returns the time of the next attempt. The back-off doubles from a sixteenth of {@code waitMaxNs} up
     * to {@code waitMaxNs}, and is reset after twice that time without a rejection.
     */
    public long retryTimeNs(final long nowNs, final long waitMaxNs)
    {
        final boolean isRepeated = backoffNs > 0 && nowNs - lastRejectionNs < 2 * waitMaxNs;
        backoffNs = isRepeated ? Math.min(2 * backoffNs, waitMaxNs) : waitMaxNs / 16;
        lastRejectionNs = nowNs;

        return nowNs + backoffNs;
    }

    /**
     * Marks the session as matched. Acknowledgements then count for the journal that reported its status, so the status must have
     * been received in this session.
     */
    public void matched()
    {
        if (State.STATED != state && State.MATCHED != state)
        {
            throw illegalTransition(State.MATCHED);
        }

        state = State.MATCHED;
    }

    private IllegalStateException illegalTransition(final State next)
    {
        return new IllegalStateException("node " + nodeId + " in session " + session + ": " + state + " cannot become " + next);
    }
}
