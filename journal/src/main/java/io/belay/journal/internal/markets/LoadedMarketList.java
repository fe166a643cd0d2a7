package io.belay.journal.internal.markets;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The market list of a node that is starting, and its file. Read errors are thrown as {@link UncheckedIOException}.
 *
 * @param lastDeletedIds the last deletions before the start, of which the coordinators may not have heard.
 */
public record LoadedMarketList(MarketListFile file, MarketList list, List<Long> lastDeletedIds)
{
    private static final int LAST_DELETED_MAX = 1024;

    /** Reads the list before the journal is opened, which skips the deleted markets. */
    public static LoadedMarketList open(final Path directory)
    {
        final MarketListFile file = new MarketListFile(directory);
        final MarketList list = new MarketList();
        final Deque<Long> deleted = new ArrayDeque<>();
        try
        {
            file.load(list, (marketId) ->
            {
                if (deleted.add(marketId) && deleted.size() > LAST_DELETED_MAX)
                {
                    deleted.remove();
                }
            });
            file.sync();
        }
        catch (final IOException ex)
        {
            throw unreadable(ex);
        }

        return new LoadedMarketList(file, list, List.copyOf(deleted));
    }

    /** Reads what the previous process has stored until it released the journal's lock. */
    public void onJournalLocked()
    {
        try
        {
            file.poll(list::merge);
            file.sync();
        }
        catch (final IOException ex)
        {
            throw unreadable(ex);
        }
    }

    private static UncheckedIOException unreadable(final IOException ex)
    {
        return new UncheckedIOException("the market list cannot be read: " + ex.getMessage(), ex);
    }

    /** Returns whether a command has created or deleted a market. */
    public boolean overridesSettings(final long marketId)
    {
        final MarketRecord known = list.get(marketId);

        return null != known && (known.isDeleted() || known.hasPlacement());
    }
}
