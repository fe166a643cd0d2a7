package io.belay.journal.tools.read;

import io.belay.journal.CycleFile;
import io.belay.journal.CycleSummary;
import io.belay.journal.JournalFiles;
import io.belay.journal.cycle.SummaryFile;
import io.belay.journal.internal.summary.Summaries;
import io.belay.journal.tools.ReplayFrame;
import org.agrona.collections.Long2ObjectHashMap;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Identifies the entries that a later entry has superseded. Not thread-safe.
 */
public final class SupersededEntries
{
    private record Tail(long bySequence, long firstPosition)
    {
    }

    private final Long2ObjectHashMap<List<Tail>> byMarketId = new Long2ObjectHashMap<>();

    private long nextSequence;

    /**
     * Reads a journal to its end to find the entries that supersede others. Skips each sealed file whose summary shows that it
     * has no such entry.
     *
     * @param files        the journal's files.
     * @param fromSequence first sequence of interest.
     * @return the superseded entries, as of {@link #nextSequence()}.
     * @throws IOException if a file cannot be read.
     */
    public static SupersededEntries find(final JournalFiles files, final long fromSequence) throws IOException
    {
        final SupersededEntries superseded = new SupersededEntries();
        try (EntryWalk walk = new EntryWalk(files))
        {
            walk.startNear(fromSequence);
            EntryWalk.Step step = walk.skip();
            while (EntryWalk.Step.END != step && EntryWalk.Step.DEFECT != step)
            {
                if (EntryWalk.Step.ENTRY == step)
                {
                    superseded.onEntry(walk.entry());
                }
                else if (EntryWalk.Step.FILE == step)
                {
                    skipFileIfNothingSuperseded(walk);
                }

                step = walk.skip();
            }

            superseded.nextSequence = walk.nextSequence();
        }

        return superseded;
    }

    private static void skipFileIfNothingSuperseded(final EntryWalk walk) throws IOException
    {
        final CycleFile file = walk.file();
        final CycleSummary summary = SummaryFile.read(file.path());
        if (null != summary && summary.journalId() == file.journalId() && summary.cycle() == file.cycle() &&
            summary.firstSequence() == file.firstSequence() && 0 == Summaries.unlistedEntries(summary) &&
            summary.markets().stream().allMatch(SupersededEntries::hasOnlyAdvanced))
        {
            walk.skipFile(summary);
        }
    }

    /**
     * Returns whether a market's positions only advanced in a file. Every entry takes the next position, except a superseding
     * entry, which takes none and causes positions to be reused. So the numbers of entries and positions are equal only if there
     * is no such entry.
     */
    private static boolean hasOnlyAdvanced(final CycleSummary.Market market)
    {
        return 0 == market.entries() || (0 != market.firstPosition() &&
            market.lastPosition() - market.firstPosition() + 1 == market.entries());
    }

    /**
     * Returns the sequence after the last entry that was read. Entries that a running node has appended since then may supersede
     * earlier ones, so they are left to a later pass.
     */
    public long nextSequence()
    {
        return nextSequence;
    }

    /**
     * Records an entry if it supersedes others. Must be called in journal order.
     */
    void onEntry(final EntryView entry)
    {
        if (entry.hasPrefix() && entry.isSuperseded())
        {
            byMarketId.computeIfAbsent(entry.marketId(), ignore -> new ArrayList<>())
                .add(new Tail(entry.sequence(), entry.position()));
        }
        else if (entry.hasPrefix() && entry.isHistoryBase() && !entry.skipsOnlyControlEntries())
        {
            byMarketId.computeIfAbsent(entry.marketId(), ignore -> new ArrayList<>())
                .add(new Tail(entry.sequence(), 1)); // The snapshot replaces all earlier entries.
        }
    }

    /**
     * Returns whether a later entry has superseded this entry, which may be of any kind.
     */
    public boolean contains(final EntryView entry)
    {
        return !byMarketId.isEmpty() && entry.hasPrefix() && entry.takesPosition() && contains((ReplayFrame)entry);
    }

    /**
     * Returns whether a later entry has superseded this entry, which must take a position in its market.
     */
    public boolean contains(final ReplayFrame entry)
    {
        final List<Tail> tails = byMarketId.get(entry.marketId());
        if (null != tails)
        {
            for (int i = 0, size = tails.size(); i < size; i++) // An iterator would allocate for each entry.
            {
                final Tail tail = tails.get(i);
                if (tail.bySequence() > entry.sequence() &&
                    Long.compareUnsigned(entry.position(), tail.firstPosition()) >= 0)
                {
                    return true;
                }
            }
        }

        return false;
    }
}
