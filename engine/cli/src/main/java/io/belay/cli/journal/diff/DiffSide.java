package io.belay.cli.journal.diff;

import java.io.IOException;
import java.util.List;

import io.belay.journal.Cycle;
import io.belay.journal.JournalFiles;
import io.belay.journal.tools.read.EntryFilter;
import io.belay.journal.tools.read.JournalEnd;
import io.belay.journal.tools.read.LiveWalk;
import io.belay.journal.tools.read.MarketSpan;
import io.belay.journal.tools.read.SupersededEntries;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * One of the two journals that are compared. Not thread-safe.
 */
public final class DiffSide
{
    private static final int PROGRESS_MASK = (1 << 12) - 1;

    private final String name;
    private final JournalFiles files;
    private final EntryFilter filter;
    private final SupersededEntries superseded;
    private final Long2ObjectHashMap<MarketSpan> spans = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<BlockDigests> digests = new Long2ObjectHashMap<>();
    private long firstSequence;
    private JournalEnd journalEnd;
    private long entries;
    private long checkedEntries;

    private DiffSide(final String name, final JournalFiles files, final EntryFilter filter, final SupersededEntries superseded)
    {
        this.name = name;
        this.files = files;
        this.filter = filter;
        this.superseded = superseded;
    }

    /**
     * Opens a journal for comparison, and scans it for superseded entries.
     *
     * @param name   the journal's label in the output.
     * @param files  the journal's files.
     * @param filter selects the entries to compare.
     * @param skippedCount the number of files to leave out, oldest first; fewer than all.
     * @return the opened journal.
     * @throws IOException if the journal cannot be read.
     */
    public static DiffSide open(final String name, final JournalFiles files, final EntryFilter filter, final int skippedCount)
        throws IOException
    {
        final List<Cycle> cycles = files.cycles();
        final long first = cycles.isEmpty() ? 1 : cycles.get(skippedCount).firstSequence();
        final DiffSide side = new DiffSide(name, files, filter, SupersededEntries.find(files, first));
        side.firstSequence = first;

        return side;
    }

    /** Receives periodic progress updates. */
    @FunctionalInterface
    public interface ProgressListener
    {
        void tick(long entries);
    }

    /** Scans the journal to find the range of positions of each market. */
    public void span(final ProgressListener listener) throws IOException
    {
        try (LiveWalk walk = newWalk(1))
        {
            while (walk.next(false))
            {
                MarketSpan span = spans.get(walk.entry().marketId());
                if (null == span)
                {
                    span = new MarketSpan();
                    spans.put(walk.entry().marketId(), span);
                }

                span.onEntry(walk.entry().position());
                tick(listener);
            }
        }
    }

    private void tick(final ProgressListener listener)
    {
        if (0 == (++entries & PROGRESS_MASK))
        {
            listener.tick(entries);
        }
    }

    /** Computes the digests of the positions that both journals have, and verifies the checksum of every entry that it reads. */
    public void digest(final DiffSide other, final ProgressListener listener) throws IOException
    {
        for (final long marketId : spans.keySet())
        {
            final MarketSpan otherSpan = other.span(marketId);
            if (null != otherSpan)
            {
                digests.put(marketId, new BlockDigests(
                    firstCommon(span(marketId), otherSpan), lastCommon(span(marketId), otherSpan)));
            }
        }

        try (LiveWalk walk = newWalk(1))
        {
            while (walk.next(true))
            {
                final BlockDigests found = digests.get(walk.entry().marketId());
                if (null != found)
                {
                    found.onEntry(walk.entry());
                }

                checkedEntries++;
                tick(listener);
            }

            if (walk.isAtEnd())
            {
                journalEnd = walk.classifyEnd(files);
            }
        }

        journalEnd = JournalEnd.lostStartOr(files, journalEnd);
        digests.values().forEach(BlockDigests::end);
    }

    /** Returns the number of entries whose checksums were verified, up to any corruption. */
    public long checkedEntries()
    {
        return checkedEntries;
    }

    static long firstCommon(final MarketSpan a, final MarketSpan b)
    {
        return Long.compareUnsigned(a.first(), b.first()) < 0 ? b.first() : a.first();
    }

    static long lastCommon(final MarketSpan a, final MarketSpan b)
    {
        return Long.compareUnsigned(a.last(), b.last()) < 0 ? a.last() : b.last();
    }

    LiveWalk newWalk(final long sequence) throws IOException
    {
        final LiveWalk walk = new LiveWalk(files, filter, superseded);
        final long from = Math.max(firstSequence, sequence);
        walk.startNear(from);
        walk.requireFrom(from);

        return walk;
    }

    String name()
    {
        return name;
    }

    Long2ObjectHashMap<MarketSpan> spans()
    {
        return spans;
    }

    public MarketSpan span(final long marketId)
    {
        return spans.get(marketId);
    }

    BlockDigests digests(final long marketId)
    {
        return digests.get(marketId);
    }

    /**
     * @return the number of entries read so far, summed over both scans.
     */
    public long entries()
    {
        return entries;
    }

    /**
     * @return the number of entries in the journal when it was opened.
     */
    public long count()
    {
        return superseded.nextSequence() - firstSequence;
    }

    /**
     * @return what was found at the end of the readable journal, or null if reading stopped earlier.
     */
    public JournalEnd journalEnd()
    {
        return journalEnd;
    }
}
