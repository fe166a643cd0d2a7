package io.belay.replication.log;

/**
 * The numbers of one entry on its way into the log, written by {@link MarketLog}, and by {@link ForcedEpoch} where no node runs.
 */
final class EntryNumbers
{
    long marketId;
    long epoch;
    long position;
    /** Of a frame or of the first one behind the start of an epoch; of other entries the last one before them. */
    long txid;
    long committedTxid;
    long hlc;
}
