package io.belay.journal.internal.markets;

import io.belay.wire.MarketId;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The markets that have been created, closed or deleted by a command. A market of {@code belay.markets} is absent until it is
 * closed. Of a deleted market, only the id and the origin stay in memory. Thread-safe, and no method does I/O.
 */
public final class MarketList
{
    private static final char NOT_DELETED = 0;

    private final Map<Long, MarketRecord> records = new LinkedHashMap<>();
    private final IndexedLongs ids = new IndexedLongs();
    /** The journals in which deleted markets began, which are few. The first is 0, for unknown. */
    private final IndexedLongs origins = new IndexedLongs();
    /** By the index of a market: the index of its origin plus 1, if it is deleted. */
    private char[] tombstones = new char[ids.capacity()];
    private long digest;

    public MarketList()
    {
        origins.add(0);
    }

    /** Returns the record of a market, or null. */
    public synchronized MarketRecord get(final long marketId)
    {
        final int index = ids.indexOf(marketId);

        return IndexedLongs.ABSENT == index ? null : getAt(index);
    }

    /** Returns the record of the market that has an {@linkplain #indexOf index}. */
    public synchronized MarketRecord getAt(final int index)
    {
        return NOT_DELETED == tombstones[index] ? records.get(ids.get(index)) :
            MarketRecord.advanced(ids.get(index), "", MarketRecord.State.DELETED, origins.get(tombstones[index] - 1));
    }

    /** Returns how many markets became known before one, or -1 if it is unknown. */
    public synchronized int indexOf(final long marketId)
    {
        return ids.indexOf(marketId);
    }

    /** Returns the number of markets, including the deleted ones. */
    public synchronized int size()
    {
        return ids.size();
    }

    public synchronized boolean isDeleted(final long marketId)
    {
        final int index = ids.indexOf(marketId);

        return IndexedLongs.ABSENT != index && NOT_DELETED != tombstones[index];
    }

    /** Returns the record that merging would result in, or null if it would change nothing. */
    public synchronized MarketRecord preview(final MarketRecord other)
    {
        final MarketRecord known = get(other.marketId());
        final MarketRecord merged = null == known ? other : known.merge(other);

        return null != known && merged.digest() == known.digest() ? null : merged;
    }

    /** Merges a record, and returns whether that has changed the list. */
    public synchronized boolean merge(final MarketRecord other)
    {
        final MarketRecord merged = preview(other);
        if (null == merged)
        {
            return false;
        }

        final MarketRecord old = merged.isDeleted() ? records.remove(merged.marketId()) : records.put(merged.marketId(), merged);
        final int index = ids.add(merged.marketId());
        if (index == tombstones.length)
        {
            tombstones = Arrays.copyOf(tombstones, ids.capacity());
        }
        tombstones[index] = merged.isDeleted() ? tombstoneOf(merged.originJournalId()) : NOT_DELETED;
        digest += merged.digest() - (null == old ? 0 : old.digest());

        return true;
    }

    /** Beyond 65,534 different journals, a further origin counts as unknown. */
    private char tombstoneOf(final long origin)
    {
        final int index = origins.size() < Character.MAX_VALUE ? origins.add(origin) : Math.max(0, origins.indexOf(origin));

        return (char)(index + 1);
    }

    /** Returns the open and closed markets, in the order in which they became known. */
    public synchronized List<MarketRecord> markets()
    {
        return List.copyOf(records.values());
    }

    /** Returns the names of some configured markets and of the created ones, by their ids, without the deleted ones. */
    public Map<Long, String> hostedNames(final List<String> configured)
    {
        final Map<Long, String> names = new LinkedHashMap<>();
        configured.forEach((name) -> names.put(MarketId.of(name), name));
        names.keySet().removeIf(this::isDeleted);
        markets().stream().filter(MarketRecord::hasPlacement).forEach((each) -> names.put(each.marketId(), each.name()));

        return names;
    }

    /** Returns the ids of all markets, including the deleted ones, in the order in which they became known. */
    public synchronized long[] ids()
    {
        return ids.toArray();
    }

    /** Returns a number that is equal for lists with the same content, and 0 for an empty one. */
    public synchronized long digest()
    {
        return digest;
    }
}
