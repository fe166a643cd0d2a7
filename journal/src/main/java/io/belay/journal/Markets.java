package io.belay.journal;

import io.belay.support.api.PublicApi;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.Collection;
import java.util.Collections;
import java.util.function.LongPredicate;

/**
 * The {@link MarketHistory} of every market in a journal, derived by applying the journal's entries in order. Not thread-safe.
 *
 * @see Journal#markets()
 * @see JournalFiles#replayInto(Markets)
 */
@PublicApi
public final class Markets
{
    private final Long2ObjectHashMap<MarketHistory> byId = new Long2ObjectHashMap<>();
    private final Crc32c crc = new Crc32c();
    private LongPredicate isDeleted = (marketId) -> false;

    /**
     * Keeps entries from adding deleted markets. A market that is already known stays up to date.
     *
     * @param predicate tells whether a market is deleted. Once true for a market, it must stay true.
     * @return this instance.
     */
    public Markets ignoring(final LongPredicate predicate)
    {
        isDeleted = predicate;

        return this;
    }

    /**
     * Removes the markets that {@link #ignoring} names. For a journal's own instance, use {@link Journal#forgetMarket} instead.
     */
    public void removeDeleted()
    {
        byId.values().removeIf((history) -> isDeleted.test(history.marketId()));
    }

    void remove(final long marketId)
    {
        byId.remove(marketId);
    }

    /** Like {@link #getOrCreate}, but returns null instead of adding a deleted market. */
    private MarketHistory getUnlessIgnored(final long marketId)
    {
        final MarketHistory history = byId.get(marketId);

        return null != history || isDeleted.test(marketId) ? history : getOrCreate(marketId);
    }

    /**
     * Applies the journal's next entry to its market. Messages that are not entries of a market are ignored.
     *
     * @param buffer contains the entry, whose structure the caller has validated. No reference to it is kept.
     * @param offset the offset of the entry in the buffer.
     */
    public void onEntry(final DirectBuffer buffer, final int offset)
    {
        final int templateId = Entry.templateId(buffer, offset);
        final MarketHistory history = Entry.isEntry(templateId) ? getUnlessIgnored(Entry.marketId(buffer, offset)) : null;
        if (null != history)
        {
            history.onEntry(templateId, buffer, offset);
        }
    }

    /**
     * Applies the frames of a batch to their market.
     *
     * @param batch a batch whose structure the caller has validated.
     */
    public void onBatch(final FrameBatch batch)
    {
        final MarketHistory history = getUnlessIgnored(Entry.marketId(batch.buffer(), batch.offset()));
        if (null != history)
        {
            history.onBatch(batch);
        }
    }

    /**
     * Looks up the history of a market.
     *
     * @param marketId the market.
     * @return the history, or null if the market is unknown.
     */
    public MarketHistory get(final long marketId)
    {
        return byId.get(marketId);
    }

    /**
     * Looks up the history of a market, and adds an empty one if the market is unknown.
     *
     * @param marketId the market.
     * @return the history, never null.
     */
    public MarketHistory getOrCreate(final long marketId)
    {
        MarketHistory history = byId.get(marketId);
        if (null == history)
        {
            history = new MarketHistory(marketId, crc);
            byId.put(marketId, history);
        }

        return history;
    }

    /**
     * Returns the number of known markets, which decreases only when a deleted market is removed.
     */
    public int count()
    {
        return byId.size();
    }

    /**
     * Returns an unmodifiable view of all histories, in no particular order.
     */
    public Collection<MarketHistory> all()
    {
        return Collections.unmodifiableCollection(byId.values());
    }
}
