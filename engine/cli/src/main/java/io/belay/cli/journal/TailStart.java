package io.belay.cli.journal;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

import io.belay.journal.CycleCursor;
import io.belay.journal.CycleDefect;
import io.belay.journal.CycleFile;
import io.belay.journal.JournalFiles;
import io.belay.journal.tools.read.EntryFilter;
import io.belay.journal.tools.read.EntryView;
import io.belay.journal.tools.read.SchemaCache;
import org.agrona.collections.LongArrayList;

/**
 * Finds the first of the last N entries of a journal, by scanning its files from newest to oldest.
 */
final class TailStart
{
    private final JournalFiles files;
    private final EntryFilter filter;
    private final SchemaCache layouts = new SchemaCache();
    private final EntryView entry = new EntryView();

    TailStart(final JournalFiles files, final EntryFilter filter)
    {
        this.files = files;
        this.filter = filter;
    }

    /**
     * Finds the sequence at which to start reading.
     *
     * @param count the number of entries to print.
     * @return the sequence from which {@code count} entries match the filter, or the start of the journal if fewer match.
     * @throws IOException if a file cannot be read.
     */
    long sequence(final int count) throws IOException
    {
        final List<Path> paths = files.paths();
        long wanted = count;
        long begin = 1;
        boolean isLastFile = true;
        for (int i = paths.size() - 1; i >= 0 && (wanted > 0 || isLastFile); i--)
        {
            try (CycleFile file = CycleFile.open(paths.get(i)))
            {
                if (CycleDefect.NONE == file.defect())
                {
                    final LongArrayList matching = new LongArrayList();
                    final long end = collect(file, matching);
                    begin = 0 == wanted ? end : file.firstSequence();
                    if (wanted > 0 && matching.size() >= wanted)
                    {
                        return matching.getLong((int)(matching.size() - wanted));
                    }

                    wanted -= matching.size();
                    isLastFile = false;
                }
            }
            catch (final NoSuchFileException ex)
            {
                break; // Retention has just deleted this file, and therefore all older ones.
            }
        }

        return begin;
    }

    /** Collects the sequences of a file's matching entries, and returns the sequence after the file's last entry. */
    private long collect(final CycleFile file, final LongArrayList matching)
    {
        layouts.load(file);
        final CycleCursor cursor = file.cursor();
        while (CycleCursor.Step.ENTRY == cursor.skip())
        {
            entry.wrap(
                layouts.last(), cursor.sequence(), cursor.buffer(), cursor.messageOffset(), cursor.messageLength());
            if (filter.matches(entry))
            {
                matching.addLong(cursor.sequence());
            }
        }

        return cursor.nextSequence();
    }
}
