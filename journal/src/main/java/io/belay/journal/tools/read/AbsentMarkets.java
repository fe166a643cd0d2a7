package io.belay.journal.tools.read;

import io.belay.journal.CycleCursor;
import io.belay.journal.CycleDefect;
import io.belay.journal.CycleFile;
import io.belay.journal.CycleSummary;
import io.belay.journal.JournalFiles;
import io.belay.journal.cycle.SummaryFile;
import io.belay.journal.internal.summary.Summaries;
import org.agrona.collections.LongHashSet;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Finds the requested markets that have no entry in a journal, so that a misspelled name is not mistaken for an idle market. Not
 * thread-safe.
 */
public final class AbsentMarkets
{
    private final LongHashSet notFound = new LongHashSet();
    private final SchemaCache schemas = new SchemaCache();
    private final EntryView entry = new EntryView();

    private AbsentMarkets(final LongHashSet marketIds)
    {
        notFound.addAll(marketIds);
    }

    /**
     * Searches the files newest first, and stops once all markets are found. For a sealed file, only the summary is read,
     * unless it omits deleted markets.
     *
     * @param files     the journal's files.
     * @param marketIds the markets to search for.
     * @return the markets that have no entry, live, superseded or deleted by retention, in the readable part of the journal.
     * @throws IOException if a file cannot be read.
     */
    public static LongHashSet of(final JournalFiles files, final LongHashSet marketIds) throws IOException
    {
        final AbsentMarkets absent = new AbsentMarkets(marketIds);
        final List<Path> paths = files.paths();
        for (int i = paths.size() - 1; i >= 0 && !absent.notFound.isEmpty(); i--)
        {
            absent.search(paths.get(i));
        }

        return absent.notFound;
    }

    private void search(final Path path) throws IOException
    {
        final CycleSummary summary = SummaryFile.read(path);
        if (null != summary)
        {
            summary.markets().stream().filter(market -> market.entries() > 0 || market.lastPosition() > 0)
                .forEach(market -> notFound.remove(market.marketId()));

            if (Summaries.unlistedEntries(summary) <= 0)
            {
                return;
            }
        }

        try (CycleFile file = FileOrder.open(path))
        {
            if (null != file && CycleDefect.NONE == file.defect())
            {
                search(file);
            }
        }
    }

    private void search(final CycleFile file)
    {
        schemas.load(file);
        final CycleCursor cursor = file.cursor();
        while (!notFound.isEmpty() && CycleCursor.Step.ENTRY == cursor.skip())
        {
            entry.wrap(
                schemas.last(), cursor.sequence(), cursor.buffer(), cursor.messageOffset(), cursor.messageLength());
            if (entry.hasPrefix())
            {
                notFound.remove(entry.marketId());
            }
        }
    }
}
