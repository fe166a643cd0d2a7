package io.belay.replication.snapshot;

import io.belay.journal.SnapshotHead;
import io.belay.journal.StoredSnapshot;
import io.belay.sbe.client.SnapshotCode;

/**
 * The market operations that a snapshot upload needs. Called on the snapshot thread.
 */
public interface SnapshotMarkets
{
    /** Returns {@code RECEIVED} if a client may store a snapshot as of the txid, otherwise the reason for rejecting it. */
    SnapshotCode check(long marketId, long txid);

    /**
     * Returns the snapshot head, the metadata that a replica needs in addition to the application's data. Each call searches part
     * of the journal, and returns null until the frame has been found. For each market, only one snapshot at a time may be looked
     * up or marked.
     *
     * @throws io.belay.journal.SnapshotException with reason {@code GONE} if retention has deleted the frame.
     */
    SnapshotHead head(long marketId, long txid);

    /**
     * Called when a snapshot is durable on this node. It stays stored even if its client fails or its SnapshotMark is never
     * written.
     */
    void onStored(StoredSnapshot snapshot);

    /**
     * Writes a SnapshotMark for a locally durable snapshot to the market's log. The caller repeats the call until it returns
     * true. It is not repeated after a restart of the node.
     *
     * @throws io.belay.journal.SnapshotException if this node has lost ownership of the market.
     */
    boolean writeMark(StoredSnapshot snapshot);

    /** Returns whether a market is declared to have no snapshots. */
    default boolean isPlainStream(final long marketId)
    {
        return false;
    }
}
