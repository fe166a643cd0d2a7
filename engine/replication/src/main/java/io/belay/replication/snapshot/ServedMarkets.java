package io.belay.replication.snapshot;

import io.belay.journal.Journal;
import io.belay.journal.SnapshotHead;
import io.belay.replication.log.MarketShelf;
import org.agrona.collections.LongHashSet;

/**
 * Implements {@link KeptMarkets} with the local journal and the per-market shared state.
 */
public final class ServedMarkets implements KeptMarkets
{
    private final Journal journal;
    private final MarketShelf shelf;
    private final LongHashSet known = new LongHashSet();

    public ServedMarkets(final Journal journal, final MarketShelf shelf)
    {
        this.journal = journal;
        this.shelf = shelf;
    }

    public void add(final long marketId)
    {
        known.add(marketId);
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
    public boolean isKept(final long marketId)
    {
        final MarketShelf.Place place = shelf.place(marketId);

        return place.isOwned() || !place.isIdle();
    }

    @Override
    public long fenceEpoch(final long marketId)
    {
        return shelf.place(marketId).fenceEpoch();
    }

    @Override
    public long committedTxid(final long marketId)
    {
        return shelf.place(marketId).committedTxid();
    }

    @Override
    public long firstRetainedTxid(final long marketId)
    {
        return Math.max(journal.firstTxid(marketId), shelf.place(marketId).baseTxid() + 1);
    }

    @Override
    public boolean isCutBeforeFirstFrame(final long marketId)
    {
        return journal.firstPosition(marketId) > shelf.place(marketId).basePosition() + 1;
    }

    @Override
    public SnapshotHead retiredEntries(final long marketId)
    {
        return shelf.place(marketId).retiredEntries();
    }
}
