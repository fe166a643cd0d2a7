package io.belay.replication.snapshot;

/** The state of a snapshot upload at the node. */
enum SnapshotUploadState
{
    /** The node is looking up the market's state at the snapshot's txid. It requests the data afterwards. */
    LOCATING,
    /** The node is receiving the data. */
    RECEIVING,
    /** All data has been received, and awaits the fsync. */
    COMPLETE,
    /** The snapshot is durable locally, and its SnapshotMark is being written to the market's log. */
    MARKING,
    /** The final result has been determined. */
    ENDED,
    /** The first part was not received, so the client must start again. */
    LOST;

    /** Returns whether this state needs the owner agent, which serves one upload of a market at a time. */
    boolean needsOwnerAgent()
    {
        return LOCATING == this || MARKING == this;
    }

    boolean isOpen()
    {
        return this != ENDED && this != LOST;
    }
}
