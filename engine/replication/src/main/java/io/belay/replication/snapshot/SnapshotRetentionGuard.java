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

    private void publishLimit()
    {
        retainFrom.accept(Math.min(first(stored), first(inProgress)));
    }

    private long first(final Long2LongHashMap positions)
    {
        long first = Long.MAX_VALUE;
        for (final Long2LongHashMap.EntryIterator i = positions.entrySet().iterator(); i.hasNext();)
        {
            i.next();
            first = Math.min(first, journal.sequenceNotAfter(i.getLongKey(), i.getLongValue()));
        }

        return first;
    }
}
