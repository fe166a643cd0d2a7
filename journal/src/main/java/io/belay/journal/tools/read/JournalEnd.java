package io.belay.journal.tools.read;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.belay.journal.CycleDefect;
import io.belay.journal.CycleFile;
import io.belay.journal.JournalFiles;
import io.belay.journal.cycle.CycleTail;
import io.belay.journal.cycle.MissingEntry;

/**
 * The classification of the point at which reading a journal stopped: either an fsynced entry is lost there, or the data that
 * follows is an unacknowledged tail.
 *
 * @param finding   the data loss, or null if there is none.
 * @param tailBytes number of bytes after the last valid entry, through the last non-zero byte.
 */
public record JournalEnd(Finding finding, long tailBytes)
{
    private static final JournalEnd NONE = new JournalEnd(null, 0);

    /**
     * Classifies the point at which reading stopped.
     *
     * @param files the journal's files.
     * @param problem the problem found at that point.
     * @return the classification.
     * @throws IOException if a file cannot be read.
     */
    public static JournalEnd classify(final JournalFiles files, final Finding problem) throws IOException
    {
        if (Finding.Kind.HOLE != problem.kind())
        {
            return new JournalEnd(problem, 0);
        }

        final String proof = new MissingEntry(problem.file(), (int)problem.offset(), problem.sequence()).proof(files);

        return null == proof ? new JournalEnd(null, tailBytes(files, problem)) : new JournalEnd(problem.proven(proof), 0);
    }

    /**
     * Classifies the end of a walk. If a writer has appended in the meantime, there is neither a loss nor a tail.
     *
     * @param files the journal's files.
     * @param walk  a walk that has reached its end. This method advances it by one step.
     * @return the classification.
     * @throws IOException if a file cannot be read.
     */
    public static JournalEnd classifyEnd(final JournalFiles files, final EntryWalk walk) throws IOException
    {
        final JournalEnd journalEnd = classify(files, end(files, walk));

        return EntryWalk.Step.END == walk.next() ? journalEnd : NONE;
    }

    /** Returns the loss of the journal's oldest files, or the given result if there is no such loss. The result may be null. */
    public static JournalEnd lostStartOr(final JournalFiles files, final JournalEnd result) throws IOException
    {
        final List<Path> paths = files.paths();
        try (CycleFile first = paths.isEmpty() ? null : FileOrder.open(paths.get(0)))
        {
            final String loss = null == first || CycleDefect.NONE != first.defect() ? null : files.lossBefore(first);

            return null == loss ? result : new JournalEnd(Finding.corruption(first.path(), 0, first.firstSequence(), loss), 0);
        }
    }

    private static Finding end(final JournalFiles files, final EntryWalk walk) throws IOException
    {
        if (null == walk.file())
        {
            final List<Path> paths = files.paths();

            return Finding.hole(paths.isEmpty() ? files.directory() : paths.get(0), 0, 0, "no entry can be read");
        }

        return Finding.hole(walk.file().path(), walk.endOffset(), walk.nextSequence(), "no entry can be read at this offset");
    }

    private static long tailBytes(final JournalFiles files, final Finding problem) throws IOException
    {
        long bytes = 0;
        for (final Path path : files.paths())
        {
            final int order = path.getFileName().compareTo(problem.file().getFileName());
            bytes += order < 0 ? 0 : CycleTail.newBytesAfter(path, 0 == order ? problem.offset() : 0, problem.sequence());
        }

        return bytes;
    }

    public boolean isLoss()
    {
        return null != finding;
    }

    /**
     * Returns a description of the tail for the user.
     */
    public String describeTail()
    {
        return describeTail(tailBytes);
    }

    public static String describeTail(final long tailBytes)
    {
        return "tail: " + tailBytes + " bytes after the last valid entry, not acknowledged";
    }
}
