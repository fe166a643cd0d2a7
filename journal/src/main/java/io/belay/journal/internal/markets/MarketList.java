package io.belay.journal.internal.markets;

import io.belay.wire.MarketId;
import org.agrona.collections.Long2LongHashMap;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The markets that have been created, closed or deleted by a command. A market of {@code belay.markets} is absent until it is
 * closed. Of a deleted market, only the id and the origin stay in memory. Thread-safe, and no method does I/O.
 */
public final class MarketList
{
    private static final long NOT_DELETED = -1;

    private final Map<Long, MarketRecord> records = new LinkedHashMap<>();
    private final Long2LongHashMap tombstones = new Long2LongHashMap(16, 0.8f, NOT_DELETED);
    private long digest;

    /** Returns the record of a market, or null. */
    public synchronized MarketRecord get(final long marketId)
    {
        return isDeleted(marketId) ?
            MarketRecord.advanced(marketId, "", MarketRecord.State.DELETED, tombstones.get(marketId)) : records.get(marketId);
    }

    public synchronized boolean isDeleted(final long marketId)
    {
        return tombstones.containsKey(marketId);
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
        if (merged.isDeleted())
        {
            tombstones.put(merged.marketId(), NOT_DELETED == merged.originJournalId() ? 0 : merged.originJournalId());
        }
        digest += merged.digest() - (null == old ? 0 : old.digest());

        return true;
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

    /** Returns the ids of all markets, with the deleted ones last. */
    public synchronized long[] ids()
    {
        return Stream.concat(records.keySet().stream(), tombstones.keySet().stream()).mapToLong(Long::longValue).toArray();
    }

    /** Returns a number that is equal for lists with the same content, and 0 for an empty one. */
    public synchronized long digest()
    {
        return digest;
    }
}
