package io.belay.journal.internal;

import java.io.IOException;
import java.nio.file.Files;

import io.belay.journal.JournalFiles;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.cycle.RetentionMarker;

/** Tells files that retention has deleted from files that are lost. */
public final class RetainedRange
{
    private RetainedRange()
    {
    }

    /** Returns the first sequence that retention has kept. It precedes the listed files if the oldest one is lost. */
    public static long firstSequence(final JournalFiles files) throws IOException
    {
        // Retention writes the marker before it deletes a file, so the marker must be read after the listing.
        final JournalPaths paths = new JournalPaths(files.directory());
        final RetentionMarker marker = RetentionMarker.read(paths);
        final boolean isMarkerCorrupt = 0 == marker.journalId() && Files.exists(paths.retainedFrom());

        return isMarkerCorrupt ? files.firstSequence() : Math.min(files.firstSequence(), marker.sequence());
    }
}
