package io.belay.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.belay.journal.cycle.CycleCatalog;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.CycleReader;
import io.belay.support.api.Internal;

/**
 * The source of cycle files for a reader outside the writing process. It lists the directory again when the reader reaches the
 * end of the known files, or when a known file has disappeared.
 *
 * @param files   the journal's files.
 * @param catalog the catalog that {@code files} updates.
 */
@Internal
public record ListedCycles(JournalFiles files, CycleCatalog catalog) implements CycleReader.Source
{
    @Override
    public long readableSequence()
    {
        return Long.MAX_VALUE;
    }

    @Override
    public boolean isExact()
    {
        return false;
    }

    @Override
    public CycleCursor.Step reread(final CycleCursor cursor)
    {
        return files.lookAgain(cursor);
    }

    @Override
    public Cycle containing(final long sequence)
    {
        final Cycle known = catalog.containing(sequence);

        return null == known || Files.exists(known.path()) ? known : refreshedCatalog().containing(sequence);
    }

    @Override
    public Cycle after(final int cycle)
    {
        final Cycle known = catalog.after(cycle);
        if (null != known ? Files.exists(known.path()) : !hasFileAfter(cycle))
        {
            return known;
        }

        return refreshedCatalog().after(cycle);
    }

    private boolean hasFileAfter(final int cycle)
    {
        try
        {
            final List<Path> paths = files.paths();

            return !paths.isEmpty() && CycleName.isBefore(cycle, CycleName.parse(paths.get(paths.size() - 1), CycleName.SUFFIX));
        }
        catch (final IOException ex)
        {
            throw cannotList(ex);
        }
    }

    /** Refreshes the listing: a roll adds files, retention deletes them, and recovery moves them to another directory. */
    private CycleCatalog refreshedCatalog()
    {
        try
        {
            files.refresh();
        }
        catch (final IOException ex)
        {
            throw cannotList(ex);
        }

        return catalog;
    }

    private CorruptJournalException cannotList(final IOException cause)
    {
        return new CorruptJournalException("the files of " + files.directory() + " cannot be listed: " + cause +
            ". Check the disk and the directory's permissions; no file was modified.", cause);
    }

    @Override
    public long firstSequence()
    {
        return refreshedCatalog().firstSequence();
    }
}
