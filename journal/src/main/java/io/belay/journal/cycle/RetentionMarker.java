package io.belay.journal.cycle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.belay.journal.CycleFile;
import io.belay.journal.disk.Disk;

/**
 * The retention marker, which records where a journal begins: at sequence 1, or at the sequence that retention recorded before
 * deleting earlier files. It distinguishes a lost file from one that retention deleted.
 * <p>
 * The marker is fsynced before a file is deleted. After a crash the journal may therefore begin earlier than the marker says, but
 * never later.
 *
 * @param sequence  first sequence that retention kept.
 * @param journalId id of the journal that the marker belongs to; 0 if there is no marker.
 */
public record RetentionMarker(long sequence, long journalId)
{
    private static final RetentionMarker ALL = new RetentionMarker(1, 0);

    /** Reads the marker. If it is missing or corrupt, the journal is expected to begin at sequence 1. */
    public static RetentionMarker read(final JournalPaths paths) throws IOException
    {
        final MarkerFile marker = MarkerFile.read(paths.retainedFrom());

        return null == marker ? ALL : new RetentionMarker(marker.second(), marker.first());
    }

    /** Writes the marker atomically, and blocks until it is fsynced. */
    public void write(final JournalPaths paths, final Disk disk) throws IOException
    {
        new MarkerFile(journalId, sequence).write(paths.retainedFrom(), disk);
    }

    /**
     * Checks whether files are missing from the beginning of a journal.
     *
     * @param first the oldest file with a valid header, which must have been opened before the marker was read.
     * @return a description of what is missing, or null. Always null for cycle files outside a journal's directory structure.
     */
    public String lossBefore(final CycleFile first, final JournalPaths paths)
    {
        final boolean isOtherJournal = 0 != journalId && journalId != first.journalId();
        final long from = isOtherJournal ? 1 : sequence;
        if (first.firstSequence() <= from || !Files.isDirectory(paths.queue()))
        {
            return null;
        }

        return "sequences " + from + " to " + (first.firstSequence() - 1) + " are missing: the oldest file is " +
            first.path() + ", and " + describeMarker(paths, isOtherJournal) + " that retention deleted older files";
    }

    private String describeMarker(final JournalPaths paths, final boolean isOtherJournal)
    {
        final Path marker = paths.retainedFrom();
        if (isOtherJournal)
        {
            return marker + " belongs to another journal, so nothing shows";
        }

        return 0 == journalId ? "there is no intact retention marker " + marker + " to show" :
            "the retention marker " + marker + " does not show";
    }
}
