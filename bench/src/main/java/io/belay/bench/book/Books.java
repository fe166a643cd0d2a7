package io.belay.bench.book;

import java.util.ArrayList;
import java.util.List;

import io.belay.bench.flow.OrderEvent;
import io.belay.wire.MarketId;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The state of a trading process: one order book per market.
 */
public final class Books
{
    private final List<LimitOrderBook> books = new ArrayList<>();
    private final Long2ObjectHashMap<LimitOrderBook> byMarketId = new Long2ObjectHashMap<>();

    public Books(final List<String> markets)
    {
        for (final String market : markets)
        {
            final LimitOrderBook book = new LimitOrderBook();
            books.add(book);
            byMarketId.put(MarketId.of(market), book);
        }
    }

    public void apply(final long marketId, final OrderEvent event)
    {
        final LimitOrderBook book = byMarketId.get(marketId);
        if (null != book) // Events of other markets are ignored.
        {
            book.apply(event);
        }
    }

    /**
     * Returns a hash over all books, in the configured order of the markets. For a single book it equals the hash that a replay
     * to the {@code book} target prints.
     */
    public long stateHash()
    {
        long hash = 0;
        for (final LimitOrderBook book : books)
        {
            hash = 31 * hash + book.stateHash();
        }

        return hash;
    }

    /** Returns the number of resting orders in all books. */
    public int orderCount()
    {
        return books.stream().mapToInt(LimitOrderBook::orderCount).sum();
    }
}
