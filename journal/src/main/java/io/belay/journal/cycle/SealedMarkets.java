package io.belay.journal.cycle;

import io.belay.journal.ClientWindows;
import io.belay.journal.Cycle;
import io.belay.journal.CycleCursor;
import io.belay.journal.CycleDefect;
import io.belay.journal.CycleFile;
import io.belay.journal.CycleSummary;
import io.belay.journal.MarketHistory;
import io.belay.journal.Markets;
import io.belay.wire.Entry;
import io.belay.wire.Incarnation;
import org.agrona.collections.Long2ObjectHashMap;

import java.io.IOException;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * The state of the markets at the end of a sealed cycle: positions and txids from its summary, and deduplication tables from its
 * {@code .clients} file. If that file is missing or corrupt, the tables are rebuilt by replaying all entries since the newest
 * earlier {@code .clients} file, or since the beginning. If the entries needed for that are unavailable, the tables of all
 * existing markets are marked incomplete, so that a client that may have appended before is never treated as new.
 *
 * @param markets      state of the markets at the end of the cycle.
 * @param clientsCycle the cycle whose {@code .clients} file was loaded, or {@link #NO_CYCLE} if there was none.
 * @param isDeduplicationIncomplete  whether the tables are incomplete because required entries were deleted or are unreadable.
 */
public record SealedMarkets(Markets markets, int clientsCycle, boolean isDeduplicationIncomplete)
{
    public static final int NO_CYCLE = -1;

    /**
     * Loads the state of the markets at the end of a cycle.
     *
     * @param cycles the journal's cycles, oldest first and without gaps.
     * @param index  index of a cycle that has a summary.
     */
    public static SealedMarkets at(final List<Cycle> cycles, final int index) throws IOException
    {
        return at(cycles, index, (marketId) -> false);
    }

    /** Like {@link #at(List, int)}, but the result lacks the deleted markets, and ignores their later entries. */
    public static SealedMarkets at(final List<Cycle> cycles, final int index, final LongPredicate isDeleted) throws IOException
    {
        final CycleSummary summary = cycles.get(index).summary();
        final Markets markets = new Markets().ignoring(isDeleted);
        summary.restore(markets);

        int base = index;
        Long2ObjectHashMap<ClientWindows> stored = tablesAt(cycles.get(base));
        while (null == stored && base > 0)
        {
            base--;
            stored = tablesAt(cycles.get(base));
        }

        final int clientsCycle = null == stored ? NO_CYCLE : cycles.get(base).cycle();
        final Markets replayed = new Markets().ignoring(isDeleted);
        boolean isDeduplicationIncomplete = false;
        if (null != stored)
        {
            stored.forEach((marketId, windows) -> replayed.getOrCreate(marketId).clients(windows));
        }
        else if (cycles.get(0).firstSequence() > 1)
        {
            isDeduplicationIncomplete = true;
            markIncomplete(replayed, summary);
        }

        for (int i = null == stored ? 0 : base + 1; i <= index; i++)
        {
            final long nextSequence = i < index ? cycles.get(i + 1).firstSequence() : summary.lastSequence() + 1;
            if (!replay(cycles.get(i), nextSequence, replayed))
            {
                isDeduplicationIncomplete = true;
                markIncomplete(replayed, summary);
            }
        }

        for (final MarketHistory market : replayed.all())
        {
            markets.getOrCreate(market.marketId()).clients(market.currentClients());
        }

        markets.removeDeleted();

        return new SealedMarkets(markets, clientsCycle, isDeduplicationIncomplete);
    }

    private static Long2ObjectHashMap<ClientWindows> tablesAt(final Cycle cycle) throws IOException
    {
        return null == cycle.summary() ? null : ClientsFile.read(cycle.path(), cycle.summary());
    }

    private static void markIncomplete(final Markets replayed, final CycleSummary summary)
    {
        for (final CycleSummary.Market market : summary.markets())
        {
            replayed.getOrCreate(market.marketId()).clients(ClientWindows.forgetful(Incarnation.last(market.highestEpoch())));
        }
    }

    /** Applies the entries of a cycle. Returns false if they cannot all be read. */
    private static boolean replay(final Cycle cycle, final long nextSequence, final Markets replayed) throws IOException
    {
        try (CycleFile file = CycleFile.open(cycle.path()))
        {
            if (CycleDefect.NONE != file.defect())
            {
                return false;
            }

            final CycleCursor cursor = file.cursor();
            while (CycleCursor.Step.ENTRY == cursor.next())
            {
                if (cursor.messageLength() >= Entry.PREFIX_LENGTH)
                {
                    replayed.onEntry(cursor.buffer(), cursor.messageOffset());
                }
            }

            return cursor.nextSequence() == nextSequence;
        }
    }
}
