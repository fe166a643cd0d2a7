package io.belay.replication.internal.fencing;

import io.belay.journal.CommonPoint;
import io.belay.journal.EpochChain;

/**
 * The knowledge that a market has continued, after a forced promotion or a rebuild, in a history that the local journal lacks.
 *
 * @param epoch           an established epoch of that history. The fence applies until the journal has this or a newer one.
 * @param originJournalId the origin of that history, which identifies its cluster, or 0 if it is unknown.
 * @param forcedEpoch     the oldest forced epoch of that history that the journal lacked.
 * @param previousEpoch   the epoch before the forced one in that history, or 0 if there is none.
 * @param firstTxid       the first txid of the forced epoch.
 */
public record HistoryFence(long epoch, long originJournalId, long forcedEpoch, long previousEpoch, long firstTxid)
{
    /** Returns whether a log is of the same cluster, and has no established epoch that is as new as the fence. */
    public boolean appliesTo(final EpochChain chain)
    {
        final int newest = chain.newestEstablished();
        return (newest < 0 || chain.epoch(newest) < epoch) &&
            !CommonPoint.isOtherCluster(CommonPoint.origin(chain), originJournalId);
    }

    /** Returns whether a log has frames or established epochs that the newer history lacks. */
    public boolean hasDiverged(final EpochChain chain, final long lastTxid)
    {
        final int newest = chain.newestEstablished();
        return chain.indexOf(forcedEpoch) < 0 && (lastTxid >= firstTxid || (newest >= 0 && chain.epoch(newest) > previousEpoch));
    }

    /** Returns the first txid of a diverged log that the newer history lacks, or has given to another frame. */
    public long firstDivergedTxid(final EpochChain chain)
    {
        long txid = firstTxid;
        for (int i = chain.size() - 1; i >= 0 && chain.epoch(i) > previousEpoch; i--)
        {
            txid = Math.min(txid, chain.firstTxid(i));
        }

        return txid;
    }
}
