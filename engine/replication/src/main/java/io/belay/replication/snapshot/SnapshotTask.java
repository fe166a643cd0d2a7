package io.belay.replication.snapshot;

import io.belay.journal.MarketHistory;
import io.belay.journal.StoredSnapshot;

/**
 * A task that the snapshot thread gives to the owner agent: to copy a market's history, or to write a SnapshotMark.
 */
public final class SnapshotTask
{
    public final long marketId;
    /** The snapshot to mark, or null if the history is requested. */
    public final StoredSnapshot snapshot;
    /** The position of the SnapshotMark, or 0 until it is written. Used only by the owner agent. */
    public long position;
    /** The epoch in which the SnapshotMark was written. Used only by the owner agent. */
    public long epoch;
    /** When the snapshot thread began to wait for the commit of the history's last entry, or 0. */
    long waitingSinceMs;

    private MarketHistory history;
    private volatile State state = State.PENDING;

    public enum State
    {
        /** The owner agent has not completed the task yet. */
        PENDING,
        /** The owner agent has completed the task. */
        DONE,
        /** This node does not own the market. */
        NOT_OWNER
    }

    SnapshotTask(final long marketId, final StoredSnapshot snapshot)
    {
        this.marketId = marketId;
        this.snapshot = snapshot;
    }

    State state()
    {
        return state;
    }

    public void end(final State result)
    {
        state = result;
    }

    public void completeWith(final MarketHistory copy)
    {
        history = copy;
        state = State.DONE;
    }

    /** Returns the copy of the history. Valid only in state {@link State#DONE}. */
    MarketHistory history()
    {
        return history;
    }
}
