package io.belay.journal.internal.markets;

import io.belay.wire.MarketId;
import org.agrona.collections.LongHashSet;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongPredicate;

/**
 * Tells the code that reads a journal's files which markets the market list next to that journal has deleted. Summaries may omit
 * these markets. {@link MarketId#NONE} counts as one: a repair gives it to the entries that replace theirs. Not thread-safe.
 */
public final class DeletedMarkets implements LongPredicate
{
    private final LongHashSet ids = new LongHashSet();
    private final MarketListFile file;

    /** Creates an instance that knows no deletion until it is refreshed. */
    public DeletedMarkets(final Path journalDirectory)
    {
        file = MarketListFile.nextTo(journalDirectory);
    }

    public DeletedMarkets refresh() throws IOException
    {
        file.poll(MarketRecord.Filter.TOMBSTONES, (market) -> ids.add(market.marketId()));

        return this;
    }

    /** Like {@link #refresh}, but settles for the deletions before any damage. */
    public DeletedMarkets refreshLeniently()
    {
        try
        {
            return refresh();
        }
        catch (final IOException ex)
        {
            return this; // The other markets are still correct. The node and verification report the damaged list.
        }
    }

    @Override
    public boolean test(final long marketId)
    {
        return ids.contains(marketId) || (MarketId.NONE == marketId && !ids.isEmpty());
    }
}
