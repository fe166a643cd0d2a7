package io.belay.journal.tools.read;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

import io.belay.journal.CycleCursor;
import io.belay.journal.CycleDefect;
import io.belay.journal.CycleFile;
import io.belay.journal.JournalFiles;

/**
 * Determines the current order of a journal's cycle files from their names. A running node may concurrently create files, delete
 * them, and move them between the journal's two directories.
 */
public final class FileOrder
{
    private final JournalFiles files;

    FileOrder(final JournalFiles files)
    {
        this.files = files;
    }

    List<Path> paths() throws IOException
    {
        return files.paths();
    }

    /** Returns whether retention accounts for all files before this one. A plain directory has no retention marker. */
    boolean isRetiredBefore(final CycleFile file) throws IOException
    {
        if (files.isJournal())
        {
            return null == files.lossBefore(file);
        }

        final List<Path> paths = files.paths();

        return !paths.isEmpty() && file.path().equals(paths.get(0));
    }

    /** Returns whether a recovery has validated or repaired the file. */
    boolean isRecovered(final Path path)
    {
        return files.isSettled(path);
    }

    /** Returns the journal id from the identity file, or 0 if there is none. */
    long journalId() throws IOException
    {
        return files.journalId();
    }

    /** Returns the file that follows the given one, or null if there is none yet. */
    Path successor(final Path path) throws IOException
    {
        for (final Path candidate : files.paths())
        {
            if (compare(candidate, path) > 0)
            {
                return candidate;
            }
        }

        return null;
    }

    /** Reads an invalid record in the last file again, since a write may be in progress. See {@link JournalFiles#lookAgain}. */
    CycleCursor.Step reread(final CycleCursor cursor)
    {
        return files.lookAgain(cursor);
    }

    static int compare(final Path left, final Path right)
    {
        return left.getFileName().compareTo(right.getFileName());
    }

    /** Opens a file. Returns null if it was deleted or moved after it was listed. */
    public static CycleFile open(final Path path) throws IOException
    {
        try
        {
            return CycleFile.open(path);
        }
        catch (final NoSuchFileException ex)
        {
            return null;
        }
    }

    /**
     * Returns whether a file starts with the expected sequence. If so, invalid data at the end of the previous file is only an
     * unacknowledged leftover.
     */
    static boolean startsWithSequence(final Path path, final long sequence) throws IOException
    {
        try (CycleFile candidate = open(path))
        {
            return null != candidate && CycleDefect.NONE == candidate.defect() &&
                candidate.firstSequence() == sequence;
        }
    }
}
