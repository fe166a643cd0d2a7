package io.belay.journal;

import java.util.List;

import io.belay.sbe.wal.Alone;
import io.belay.support.api.PublicApi;

/**
 * The summary of a sealed cycle file, stored next to it in a {@code .summary} file. It serves as an index for seeking, as a
 * checkpoint of the markets' state, and as the reference against which the file is verified. Do not modify the lists.
 *
 * @param journalId     the id of the journal.
 * @param cycle         the cycle number.
 * @param firstSequence the sequence of the first entry.
 * @param lastSequence  the sequence of the last entry.
 * @param bytesLength   the number of valid bytes in the file, including the end-of-file marker.
 * @param sealedMs      when the file was sealed, in milliseconds since the Unix epoch.
 * @param sha256        the digest of the valid bytes.
 * @param markets       the state of every market in the journal at the end of this cycle.
 * @param epochs        the live epochs of all markets, oldest first within each market.
 */
@PublicApi
public record CycleSummary(
    long journalId,
    int cycle,
    long firstSequence,
    long lastSequence,
    long bytesLength,
    long sealedMs,
    Sha256 sha256,
    List<Market> markets,
    List<LiveEpoch> epochs)
{
    /**
     * The state of one market at the end of a cycle.
     *
     * @param marketId      the market.
     * @param firstPosition the lowest position of the market's entries in this cycle, or 0 if there are none.
     * @param lastPosition  the position of the last live entry.
     * @param firstTxid     the lowest txid of the market's frames in this cycle, or 0 if there are none.
     * @param lastTxid      the txid of the last live frame.
     * @param lastEpoch     the epoch of the last live entry.
     * @param highestEpoch  the highest epoch of any entry, including superseded ones.
     * @param committedTxid the highest txid known to be committed.
     * @param lastHlc       the highest timestamp.
     * @param entries       the number of the market's entries in this cycle.
     * @param ceilingMs     the highest timestamp upper bound, in milliseconds since the Unix epoch, or 0 if none was set.
     * @param basePosition  the position after which this journal's history of the market starts; see {@link EpochChain#base}.
     * @param baseTxid      the txid of the last frame up to {@code basePosition}.
     */
    public record Market(
        long marketId,
        long firstPosition,
        long lastPosition,
        long firstTxid,
        long lastTxid,
        long lastEpoch,
        long highestEpoch,
        long committedTxid,
        long lastHlc,
        long entries,
        long ceilingMs,
        long basePosition,
        long baseTxid)
    {
    }

    /**
     * One epoch in the live history of a market.
     *
     * @param marketId         the market.
     * @param epoch            the epoch number.
     * @param position         the position of the epoch's EpochStart entry.
     * @param firstTxid        the first txid that the epoch may assign.
     * @param established      whether the EpochStart is known to be fsynced at W replicas.
     * @param ownerJournalId   the id of the owner's journal.
     * @param standbyJournalId the id of the standby's journal, or 0 if there is no standby.
     * @param ownerNodeId      the owner's node id.
     * @param standbyNodeId    the standby's node id, or 0 if there is no standby.
     * @param w                the number of replicas that must fsync a frame before it is committed.
     * @param alone            which party has the permission to run the market degraded, at W=1.
     */
    public record LiveEpoch(
        long marketId,
        long epoch,
        long position,
        long firstTxid,
        boolean established,
        long ownerJournalId,
        long standbyJournalId,
        int ownerNodeId,
        int standbyNodeId,
        int w,
        Alone alone)
    {
    }

    /**
     * Looks up the state of a market.
     *
     * @param marketId the market.
     * @return the state, or null if the summary does not contain the market.
     */
    public Market market(final long marketId)
    {
        for (final Market market : markets)
        {
            if (market.marketId() == marketId)
            {
                return market;
            }
        }

        return null;
    }

    /**
     * Returns the number of entries in the cycle.
     */
    public long entries()
    {
        return lastSequence - firstSequence + 1;
    }

    /**
     * Restores the state of all markets as of the end of this cycle, except for their deduplication tables.
     *
     * @param target an empty instance to fill.
     */
    public void restore(final Markets target)
    {
        for (final Market market : markets)
        {
            final MarketHistory history = target.getOrCreate(market.marketId());
            history.restore(
                market.lastPosition(), market.lastTxid(), market.lastEpoch(), market.highestEpoch(),
                market.lastHlc(), market.committedTxid(), market.ceilingMs());
            history.chain().base(market.basePosition(), market.baseTxid());
        }

        for (final LiveEpoch epoch : epochs)
        {
            final EpochChain chain = target.getOrCreate(epoch.marketId()).chain();
            chain.add(
                epoch.epoch(), epoch.position(), epoch.firstTxid(), epoch.ownerJournalId(), epoch.standbyJournalId());
            chain.keptBy(epoch.ownerNodeId(), epoch.standbyNodeId(), epoch.w(), epoch.alone());
            if (epoch.established())
            {
                chain.establish(epoch.epoch());
            }
        }
    }
}
