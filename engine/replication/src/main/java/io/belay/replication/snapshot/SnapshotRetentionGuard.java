package io.belay.replication.snapshot;

import io.belay.journal.Journal;
import io.belay.journal.StoredSnapshot;
import org.agrona.collections.Long2LongHashMap;

import java.util.function.LongConsumer;

/**
 * Prevents retention from deleting the frames after each market's newest snapshot, without which the snapshot is useless. A
 * market without such a frame retains no sealed file. Runs on the snapshot thread.
 */
public final class SnapshotRetentionGuard
{
    private static final long INTERVAL_NS = 1_000_000_000L;
    private static final long NONE = -1;

    private final Journal journal;
    private final LongConsumer retainFrom;
    private final Long2LongHashMap stored = new Long2LongHashMap(NONE);
    private final Long2LongHashMap storedTxids = new Long2LongHashMap(NONE);
    private final Long2LongHashMap streamTxids = new Long2LongHashMap(NONE);
    private final Long2LongHashMap inProgress = new Long2LongHashMap(NONE);
    private final Long2LongHashMap sequences = new Long2LongHashMap(Long.MAX_VALUE);
    private long nextNs;
    private boolean isRetainingAll;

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

    /** Retains the frames after a snapshot that has been stored. */
    public void onStored(final StoredSnapshot snapshot)
    {
        stored.remove(snapshot.marketId());
        storedTxids.put(snapshot.marketId(), snapshot.txid());
        inProgress.remove(snapshot.marketId());
        publishLimit();
    }

    /** Retains all entries from the position of a snapshot that has been stored, even if none of them is a frame. */
    public void onStored(final long marketId, final long position)
    {
        stored.put(marketId, position);
        inProgress.remove(marketId);
        publishLimit();
    }

    /** Retains the frames of a plain stream after a txid, from the next update on. */
    public void retainAfter(final long marketId, final long txid)
    {
        streamTxids.put(marketId, txid);
    }

    /** Retains the whole journal until the next periodic update, before which the limits of plain streams are unknown. */
    public void retainAllUntilUpdate()
    {
        isRetainingAll = true;
        retainFrom.accept(1);
    }

    /** Records that a market has no usable snapshot left. */
    public void onNoSnapshot(final long marketId)
    {
        stored.remove(marketId);
        storedTxids.remove(marketId);
        publishLimit();
    }

    /** Retains nothing for a deleted market, from the next periodic update on. */
    public void remove(final long marketId)
    {
        stored.remove(marketId);
        storedTxids.remove(marketId);
        streamTxids.remove(marketId);
        inProgress.remove(marketId);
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
            isRetainingAll = false;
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
        if (isRetainingAll)
        {
            return;
        }

        sequences.clear();
        retainFrames(storedTxids);
        retainFrames(streamTxids);
        retain(stored);
        retain(inProgress);
        retainFrom.accept(sequences.minValue());
    }

    private void retainFrames(final Long2LongHashMap txids)
    {
        for (final Long2LongHashMap.EntryIterator i = txids.entrySet().iterator(); i.hasNext();)
        {
            i.next();
            sequences.put(i.getLongKey(), journal.sequenceAfterTxid(i.getLongKey(), i.getLongValue()));
        }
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
