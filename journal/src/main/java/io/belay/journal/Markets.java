package io.belay.journal;

import java.util.Collection;
import java.util.Collections;

import io.belay.support.api.PublicApi;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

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

    /**
     * Applies the journal's next entry to its market. Messages that are not entries of a market are ignored.
     *
     * @param buffer contains the entry, whose structure the caller has validated. No reference to it is kept.
     * @param offset the offset of the entry in the buffer.
     */
    public void onEntry(final DirectBuffer buffer, final int offset)
    {
        final int templateId = Entry.templateId(buffer, offset);
        if (Entry.isEntry(templateId))
        {
            getOrCreate(Entry.marketId(buffer, offset)).onEntry(templateId, buffer, offset);
        }
    }

    /**
     * Applies the frames of a batch to their market.
     *
     * @param batch a batch whose structure the caller has validated.
     */
    public void onBatch(final FrameBatch batch)
    {
        getOrCreate(Entry.marketId(batch.buffer(), batch.offset())).onBatch(batch);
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
     * Returns the number of known markets, which never decreases.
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
