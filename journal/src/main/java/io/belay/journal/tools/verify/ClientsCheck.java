package io.belay.journal.tools.verify;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.belay.journal.ClientWindows;
import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;
import io.belay.journal.DeduplicationTableDiff;
import io.belay.journal.JournalFiles;
import io.belay.journal.MarketHistory;
import io.belay.journal.Markets;
import io.belay.journal.cycle.ClientsFile;
import io.belay.journal.tools.read.EntryView;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Verifies the deduplication tables in a {@code .clients} file against the journal's entries. Not thread-safe.
 * <p>
 * A running node may delete that file concurrently, but only after it has written a newer one.
 */
final class ClientsCheck
{
    private static final int ATTEMPTS = 3;

    private final Long2LongHashMap lowestTxids = new Long2LongHashMap(0);
    private long checked;

    /**
     * Records the next entry, which must belong to a market.
     */
    void onEntry(final EntryView entry)
    {
        if (Entry.WAL_FRAME == entry.templateId())
        {
            final long lowest = lowestTxids.get(entry.marketId());
            if (0 == lowest || entry.txid() < lowest)
            {
                lowestTxids.put(entry.marketId(), entry.txid());
            }
        }
    }

    /**
     * Verifies the tables at the end of a cycle, if that cycle has any.
     *
     * @param cycleFile          path of the cycle file.
     * @param summary            summary of the cycle.
     * @param markets            state of the markets, computed from the entries up to the end of the cycle.
     * @param isFromTheBeginning whether those entries start at sequence 1.
     * @return a description of the first difference, or null if there is none.
     * @throws IOException if the file cannot be read.
     */
    String check(
        final Path cycleFile, final CycleSummary summary, final Markets markets, final boolean isFromTheBeginning)
        throws IOException
    {
        final Long2ObjectHashMap<ClientWindows> file = ClientsFile.read(cycleFile, summary);
        if (null == file)
        {
            return ClientsFile.exists(cycleFile) ? "the .clients file of this cycle, which holds the deduplication tables, is " +
                "corrupt or belongs to another cycle" : null;
        }

        checked++;
        for (final MarketHistory market : markets.all())
        {
            final long lowest = lowestTxids.get(market.marketId());
            final String difference = DeduplicationTableDiff.of(
                file, market, isFromTheBeginning ? 1 : 0 == lowest ? Long.MAX_VALUE : lowest);
            if (null != difference)
            {
                return "market " + MarketId.toHex(market.marketId()) + ", " + difference;
            }
        }

        return null;
    }

    /**
     * Checks whether a journal has no intact {@code .clients} file. The deduplication state of entries deleted by retention is
     * then lost.
     *
     * @param files the files of a journal from which retention has deleted entries.
     * @return true if no intact file exists.
     * @throws IOException if the files cannot be read.
     */
    static boolean isLost(final JournalFiles files) throws IOException
    {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++)
        {
            files.refresh();
            final List<Cycle> cycles = files.cycles();
            for (int i = cycles.size() - 1; i >= 0; i--)
            {
                final Cycle cycle = cycles.get(i);
                if (null != cycle.summary() && null != ClientsFile.read(cycle.path(), cycle.summary()))
                {
                    return false;
                }
            }
        }

        return true;
    }

    /**
     * Returns the number of files that were verified.
     */
    long checked()
    {
        return checked;
    }
}
