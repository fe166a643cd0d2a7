package io.belay.replication.snapshot;

import io.belay.journal.SnapshotHead;

/**
 * The market state that {@link SnapshotSender} needs to serve other nodes. Called on the snapshot thread, so results may be
 * slightly stale.
 */
public interface SnapshotSourceState
{
    long journalId();

    /** Returns whether the market is configured on this node. */
    boolean isKnown(long marketId);

    /**
     * Returns whether this node owns the market or has a session with its owner, so that its snapshots are of use to other nodes.
     */
    boolean isReplica(long marketId);

    /** Returns the highest epoch that this node has accepted. */
    long fenceEpoch(long marketId);

    long committedTxid(long marketId);

    /** Returns the txid from which the journal has all frames, or the last txid plus one if it has none. */
    long firstRetainedTxid(long marketId);

    /**
     * Returns whether control entries just before the first retained frame may have been deleted. A replica whose log ends before
     * that frame may lack them, and then cannot catch up from the log even though it lacks no deleted frame.
     */
    boolean isTruncatedBeforeFirstFrame(long marketId);

    /**
     * Returns a summary of the deleted control entries that another node needs although it lacks no deleted frame, or null if no
     * such node is known.
     */
    SnapshotHead deletedEntriesSummary(long marketId);

    /** Like {@link #deletedEntriesSummary(long)}, for one node, which may be a follower. */
    default SnapshotHead deletedEntriesSummary(final long marketId, final int nodeId)
    {
        return deletedEntriesSummary(marketId);
    }
}
