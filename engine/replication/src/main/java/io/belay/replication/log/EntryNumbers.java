package io.belay.replication.log;

/**
 * The common header fields of the entry that is being written. They are set by {@link MarketLog}, or by {@link ForcedEpoch} in an
 * offline journal.
 */
final class EntryNumbers
{
    long marketId;
    long epoch;
    long position;
    /**
     * For a frame, its txid; for an EpochStart, the txid of the next frame; for other entries, the txid of the previous frame.
     */
    long txid;
    long committedTxid;
    long hlc;
}
