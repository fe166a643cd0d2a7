package io.belay.replication.internal.fencing;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** The fences that must survive a restart. The owner agent adds them, and a thread that may block stores them. Thread-safe. */
public final class DurableFences
{
    private final Map<Long, HistoryFence> byMarketId;
    private final AtomicInteger changeCount = new AtomicInteger();

    /** Starts with the fences that an earlier process has stored, by market id. */
    public DurableFences(final Map<Long, HistoryFence> stored)
    {
        byMarketId = new ConcurrentHashMap<>(stored);
    }

    public void put(final long marketId, final HistoryFence fence)
    {
        byMarketId.put(marketId, fence);
        changeCount.incrementAndGet();
    }

    /** Drops the fence of a deleted market, if it has one. */
    public void remove(final long marketId)
    {
        if (null != byMarketId.remove(marketId))
        {
            changeCount.incrementAndGet();
        }
    }

    /** Returns the number of changes. A later {@link #copy} includes them all. */
    public int changeCount()
    {
        return changeCount.get();
    }

    /** Returns the fences in the order of their market ids. */
    public Map<Long, HistoryFence> copy()
    {
        return new TreeMap<>(byMarketId);
    }
}
