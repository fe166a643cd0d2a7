package io.belay.replication.snapshot;

import java.util.function.LongConsumer;

import io.belay.journal.Journal;
import org.agrona.collections.Long2LongHashMap;

/**
 * Prevents retention from deleting the entries after each market's newest snapshot, without which the snapshot is useless. Runs
 * on the snapshot thread.
 */
public final class SnapshotRetentionGuard
{
    private static final long INTERVAL_NS = 1_000_000_000L;
    private static final long NONE = -1;

    private final Journal journal;
    private final LongConsumer retainFrom;
    private final Long2LongHashMap stored = new Long2LongHashMap(NONE);
    private final Long2LongHashMap inProgress = new Long2LongHashMap(NONE);
    private final Long2LongHashMap sequences = new Long2LongHashMap(Long.MAX_VALUE);
    private long nextNs;

    /**
     * Creates the guard.
     *
     * @param retainFrom receives the first journal sequence that must be retained.
     */
    public SnapshotRetentionGuard(final Journal journal, final LongConsumer retainFrom, final long nowNs)
    {
        nextNs = nowNs;
        this.journal = journal;
        this.retainFrom = retainFrom;
    }

    /** Records that a snapshot as of the frame at a position has been stored. */
    public void onStored(final long marketId, final long position)
    {
        stored.put(marketId, position);
        inProgress.remove(marketId);
        publishLimit();
    }

    /** Records that a market has no usable snapshot left. */
    public void onNoSnapshot(final long marketId)
    {
        stored.remove(marketId);
        publishLimit();
    }

    /**
     * Retains the entries after a snapshot that is being stored. With concurrent uploads the earliest position applies, because
     * any of them may be abandoned.
     */
    void onUploadStarted(final long marketId, final long position)
    {
        final long earlier = inProgress.get(marketId);
        inProgress.put(marketId, NONE == earlier ? position : Math.min(earlier, position));
        publishLimit();
    }

    /** Releases the entries that were retained for abandoned uploads. Called when no upload is in progress. */
    public void onNoUploads()
    {
        if (!inProgress.isEmpty())
        {
            inProgress.clear();
            publishLimit();
        }
    }

    /**
     * Recomputes the limit periodically, because positions map to sequences more precisely as more journal files are summarised.
     */
    public void doWork(final long nowNs)
    {
        if (nowNs - nextNs >= 0)
        {
            nextNs = nowNs + INTERVAL_NS;
            publishLimit();
        }
    }

    /** Returns the first journal sequence that is retained for a market, or {@link Long#MAX_VALUE}. Thread-safe. */
    public synchronized long retainedFrom(final long marketId)
    {
        return sequences.get(marketId);
    }

    private synchronized void publishLimit()
    {
        sequences.clear();
        retain(stored);
        retain(inProgress);
        retainFrom.accept(sequences.minValue());
    }

    private void retain(final Long2LongHashMap positions)
    {
        for (final Long2LongHashMap.EntryIterator i = positions.entrySet().iterator(); i.hasNext();)
        {
            i.next();
            final long marketId = i.getLongKey();
            sequences.put(marketId, Math.min(sequences.get(marketId), journal.sequenceNotAfter(marketId, i.getLongValue())));
        }
    }
}
