package io.belay.redis.streams;

import java.util.LinkedHashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** The end of one market: its newest frames, and the reads that wait for more. Not thread-safe. */
final class MarketTail
{
    /** Stands for an id that has not been looked up. */
    static final long UNKNOWN = -2;

    /** The {@link #startId} if retention has deleted that frame. */
    static final long DELETED = -3;

    final String market;

    /** The frame after which the gateway has begun to follow the market. Its id must be looked up in the journal. */
    final long startTxid;

    final Set<StreamRead> waiters = new LinkedHashSet<>();
    long startId;
    boolean isLookingUp;
    long lastTxid;

    private final NavigableMap<Long, StreamEntry> entries = new TreeMap<>();
    private long lastId = UNKNOWN;
    private long evictedId = UNKNOWN;

    MarketTail(final String market, final long startTxid)
    {
        this.market = market;
        this.startTxid = startTxid;
        startId = 0 == startTxid ? 0 : UNKNOWN;
        lastTxid = startTxid;
    }

    void add(final StreamEntry entry)
    {
        entries.put(entry.id, entry);
        lastTxid = entry.txid;
        lastId = entry.id;
    }

    /** Forgets the oldest frame, and returns its memory in bytes. */
    int evict()
    {
        final StreamEntry entry = entries.pollFirstEntry().getValue();
        evictedId = entry.id;
        return entry.memoryBytes();
    }

    /** Returns the lowest id that the next frame can have, or {@link #UNKNOWN} if that is {@link #idAfterStart}. */
    long nextId()
    {
        return UNKNOWN == lastId ? UNKNOWN : lastId + 1;
    }

    /** Returns the start of the range of frames after {@link #startTxid}. If that frame is deleted, so are all before it. */
    long idAfterStart()
    {
        return DELETED == startId ? JournalReads.OLDEST : startId + 1;
    }

    /** Returns whether all frames from an id on are in memory. */
    boolean covers(final long firstId)
    {
        if (UNKNOWN != evictedId)
        {
            return firstId > evictedId;
        }

        if (DELETED == startId)
        {
            return JournalReads.OLDEST == firstId || (!entries.isEmpty() && firstId >= entries.firstKey());
        }

        return 0 == startTxid || firstId > startId;
    }

    void read(final long firstId, final Page page)
    {
        for (final StreamEntry entry : entries.tailMap(firstId, true).values())
        {
            if (!page.offer(entry))
            {
                break;
            }
        }
    }

    /** Returns the last frame if it is in memory, or null. */
    StreamEntry last()
    {
        return entries.isEmpty() ? null : entries.lastEntry().getValue();
    }
}
