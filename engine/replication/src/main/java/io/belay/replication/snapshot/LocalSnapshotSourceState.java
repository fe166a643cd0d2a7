package io.belay.replication.snapshot;

import io.belay.journal.Journal;
import io.belay.journal.SnapshotHead;
import io.belay.replication.log.SharedMarketStates;
import org.agrona.collections.LongHashSet;

/**
 * Implements {@link SnapshotSourceState} with the local journal and the per-market shared state.
 */
public final class LocalSnapshotSourceState implements SnapshotSourceState
{
    private final Journal journal;
    private final SharedMarketStates sharedStates;
    private final LongHashSet known = new LongHashSet();

    public LocalSnapshotSourceState(final Journal journal, final SharedMarketStates sharedStates)
    {
        this.journal = journal;
        this.sharedStates = sharedStates;
    }

    public void add(final long marketId)
    {
        known.add(marketId);
    }

    public void remove(final long marketId)
    {
        known.remove(marketId);
    }

    @Override
    public long journalId()
    {
        return journal.journalId();
    }

    @Override
    public boolean isKnown(final long marketId)
    {
        return known.contains(marketId);
    }

    @Override
    public boolean isReplica(final long marketId)
    {
        final SharedMarketStates.SharedState sharedState = sharedStates.get(marketId);

        return sharedState.isOwned() || !sharedState.isIdle();
    }

    @Override
    public long fenceEpoch(final long marketId)
    {
        return sharedStates.get(marketId).fenceEpoch();
    }

    @Override
    public long committedTxid(final long marketId)
    {
        return sharedStates.get(marketId).committedTxid();
    }

    @Override
    public long firstRetainedTxid(final long marketId)
    {
        final SharedMarketStates.SharedState sharedState = sharedStates.get(marketId);

        return Math.max(journal.firstTxid(marketId), Math.max(sharedState.baseTxid(), sharedState.lastDamagedTxid()) + 1);
    }

    @Override
    public boolean isTruncatedBeforeFirstFrame(final long marketId)
    {
        return journal.firstPosition(marketId) > sharedStates.get(marketId).basePosition() + 1;
    }

    @Override
    public SnapshotHead deletedEntriesSummary(final long marketId)
    {
        return sharedStates.get(marketId).deletedEntriesSummary();
    }

    @Override
    public SnapshotHead deletedEntriesSummary(final long marketId, final int nodeId)
    {
        return sharedStates.get(marketId).deletedEntriesSummary(nodeId);
    }
}
