package io.belay.bench.followers;

import java.util.BitSet;
import java.util.List;

import io.belay.bench.audit.Frame;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongArrayList;

/** The acknowledgements of one client, whose sequences start at 1. Thread-safe. */
final class AckLog
{
    private static final long NONE = -1;

    private final long clientId;
    private final int marketCount;
    /** By client sequence. The txid is 0 if the append has not been acknowledged. */
    private final LongArrayList marketIds = new LongArrayList();
    private final LongArrayList txids = new LongArrayList();
    private final LongArrayList timesNs = new LongArrayList();
    private final Long2LongHashMap epochs = new Long2LongHashMap(NONE);
    /** The markets that have acknowledged nothing in a later epoch since {@link #expectNewEpochs}. */
    private final Long2LongHashMap awaitedEpochs = new Long2LongHashMap(NONE);
    private long count;
    private long degradedCount;
    private long resumedNs;

    AckLog(final long clientId, final int marketCount)
    {
        this.clientId = clientId;
        this.marketCount = marketCount;
    }

    synchronized void onDurable(
        final long sequence, final long marketId, final long txid, final long epoch, final int w, final long nowNs)
    {
        while (txids.size() <= sequence)
        {
            marketIds.addLong(0);
            txids.addLong(0);
            timesNs.addLong(0);
        }

        marketIds.setLong((int)sequence, marketId);
        txids.setLong((int)sequence, txid);
        timesNs.setLong((int)sequence, nowNs);
        count++;
        degradedCount += w < 2 ? 1 : 0;
        epochs.put(marketId, Math.max(epoch, epochs.get(marketId)));
        if (2 == w && awaitedEpochs.containsKey(marketId) && epoch > awaitedEpochs.get(marketId))
        {
            awaitedEpochs.remove(marketId);
            resumedNs = nowNs;
        }
    }

    synchronized long count()
    {
        return count;
    }

    /** Returns the number of appends that were acknowledged from one disk. */
    synchronized long degradedCount()
    {
        return degradedCount;
    }

    synchronized boolean hasAllMarkets()
    {
        return epochs.size() == marketCount;
    }

    /** Call it just before a replica is killed. An outcome of the old replicas that arrives later then ends no pause. */
    synchronized void expectNewEpochs(final List<Long> affectedMarketIds)
    {
        affectedMarketIds.forEach((id) -> awaitedEpochs.put((long)id, epochs.get((long)id)));
    }

    /** Returns whether each of those markets has acknowledged an append in a new epoch at W=2. */
    synchronized boolean hasResumed()
    {
        return awaitedEpochs.isEmpty();
    }

    /** Returns the time at which the last market did so. */
    synchronized long resumedNs()
    {
        return resumedNs;
    }

    /** Returns the txid of an append, or 0 if it has not been acknowledged. */
    synchronized long txid(final long sequence)
    {
        return sequence < txids.size() ? txids.getLong((int)sequence) : 0;
    }

    synchronized long timeNs(final long sequence)
    {
        return timesNs.getLong((int)sequence);
    }

    /** Sets the bit of the append that was acknowledged as this frame, if there is one. */
    synchronized void match(final Frame frame, final BitSet found)
    {
        final long sequence = frame.clientSequence();
        if (clientId == frame.clientId() && frame.txid() == txid(sequence) &&
            frame.marketId() == marketIds.getLong((int)sequence))
        {
            found.set((int)sequence);
        }
    }
}
