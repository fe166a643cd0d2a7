package io.belay.journal.tools.read;

import java.io.IOException;
import java.nio.file.Path;

import io.belay.journal.JournalFiles;

/**
 * Iterates over the entries that match a filter and take a position in their market. Superseded entries are skipped unless they
 * are requested. Throws {@link io.belay.journal.EntryRetiredException} if retention overtakes it. Not thread-safe.
 */
public final class LiveWalk implements AutoCloseable
{
    private final EntryWalk walk;
    private final EntryFilter filter;
    private final SupersededEntries superseded;
    private final boolean includeSuperseded;
    private long skippedFrames;
    private long requiredSequence = Long.MAX_VALUE;
    private boolean isAtEnd;

    /**
     * Creates a walk that skips superseded entries.
     *
     * @param files  the journal's files.
     * @param filter selects the entries.
     * @param superseded   the journal's superseded entries. The walk stops at {@link SupersededEntries#nextSequence()}.
     */
    public LiveWalk(final JournalFiles files, final EntryFilter filter, final SupersededEntries superseded)
    {
        this(files, filter, superseded, false);
    }

    /**
     * Creates a walk.
     *
     * @param files        the journal's files.
     * @param filter       selects the entries.
     * @param superseded         the journal's superseded entries. The walk stops at {@link SupersededEntries#nextSequence()}.
     * @param includeSuperseded whether to include superseded entries.
     */
    public LiveWalk(
        final JournalFiles files, final EntryFilter filter, final SupersededEntries superseded, final boolean includeSuperseded)
    {
        this.includeSuperseded = includeSuperseded;
        this.walk = new EntryWalk(files);
        this.filter = filter;
        this.superseded = superseded;
    }

    /**
     * Starts at the beginning of the file that contains a sequence, or earlier.
     *
     * @param sequence the first sequence of interest.
     * @throws IOException if a file cannot be read.
     */
    public void startNear(final long sequence) throws IOException
    {
        walk.startNear(sequence);
    }

    /** Makes the walk fail if retention has deleted this sequence before the first file is opened. */
    public void requireFrom(final long sequence)
    {
        requiredSequence = sequence;
    }

    /**
     * Advances to the next matching entry.
     *
     * @param checkBytes whether to verify checksums.
     * @return false if there are no more entries.
     * @throws IOException if a file cannot be read.
     */
    public boolean next(final boolean checkBytes) throws IOException
    {
        while (true)
        {
            final EntryWalk.Step step = checkBytes ? walk.next() : walk.skip();
            if (EntryWalk.Step.ENTRY == step)
            {
                final EntryView entry = walk.entry();
                if (filter.isPastLastSequence(entry) || entry.sequence() == superseded.nextSequence())
                {
                    return false;
                }

                if (entry.hasPrefix() && entry.takesPosition() && filter.matches(entry))
                {
                    if (includeSuperseded || !superseded.contains(entry))
                    {
                        return true;
                    }

                    skippedFrames += entry.isFrame() ? 1 : 0;
                }
            }
            else if (EntryWalk.Step.FILE == step)
            {
                walk.requireNoneSkipped();
                walk.requireFrom(requiredSequence);
                requiredSequence = Long.MAX_VALUE;
            }
            else if (EntryWalk.Step.END == step || EntryWalk.Step.DEFECT == step)
            {
                isAtEnd = true;

                return false;
            }
        }
    }

    /**
     * Returns the number of matching frames that were skipped because they are superseded.
     */
    public long skippedFrames()
    {
        return skippedFrames;
    }

    /**
     * Returns whether the walk stopped at the end of the readable data, rather than at the end of the requested range.
     */
    public boolean isAtEnd()
    {
        return isAtEnd;
    }

    /**
     * Classifies the point at which the walk stopped.
     *
     * @param files the journal's files.
     * @return the data loss or unacknowledged tail at that point, if any.
     * @throws IOException if a file cannot be read.
     */
    public JournalEnd classifyEnd(final JournalFiles files) throws IOException
    {
        return null == walk.finding() ? JournalEnd.classifyEnd(files, walk) : JournalEnd.classify(files, walk.finding());
    }

    /** Creates a finding for corruption in the current entry that its checksum did not reveal. */
    public Finding finding(final String what)
    {
        return Finding.corruption(file(), offset(), walk.entry().sequence(), what);
    }

    public Path file()
    {
        return walk.file().path();
    }

    /**
     * Returns the offset of the current entry in its file.
     */
    public long offset()
    {
        return walk.cursor().offset();
    }

    public EntryView entry()
    {
        return walk.entry();
    }

    @Override
    public void close()
    {
        walk.close();
    }
}
