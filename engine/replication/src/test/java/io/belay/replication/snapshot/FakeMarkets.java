package io.belay.replication.snapshot;

import io.belay.journal.SnapshotHead;

/** The state of a node with one market, in fields that a test can set. */
public final class FakeMarkets implements SnapshotSourceState
{
    public boolean isReplica = true;
    public long fenceEpoch = TestSnapshots.EPOCH;
    public long committedTxid = 1_000;
    public long firstRetainedTxid = 900;
    public boolean isTruncatedBeforeFirstFrame;
    public SnapshotHead deletedEntriesSummary;

    @Override
    public long journalId()
    {
        return 71;
    }

    @Override
    public boolean isKnown(final long marketId)
    {
        return TestSnapshots.MARKET_ID == marketId;
    }

    @Override
    public boolean isReplica(final long marketId)
    {
        return isReplica;
    }

    @Override
    public long fenceEpoch(final long marketId)
    {
        return fenceEpoch;
    }

    @Override
    public long committedTxid(final long marketId)
    {
        return committedTxid;
    }

    @Override
    public long firstRetainedTxid(final long marketId)
    {
        return firstRetainedTxid;
    }

    @Override
    public boolean isTruncatedBeforeFirstFrame(final long marketId)
    {
        return isTruncatedBeforeFirstFrame;
    }

    @Override
    public SnapshotHead deletedEntriesSummary(final long marketId)
    {
        return deletedEntriesSummary;
    }
}
