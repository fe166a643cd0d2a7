package io.belay.journal.internal;

import java.io.IOException;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.CorruptJournalException;
import io.belay.journal.Cycle;
import io.belay.journal.EntryHandler;
import io.belay.journal.Journal;
import io.belay.journal.JournalReader;
import io.belay.journal.cycle.CycleReader;
import io.belay.journal.cycle.DurableCycles;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.cycle.ReadAhead;

/**
 * Reads an open journal past any damage, and reports that damage to its scrubber. Each lost entry is delivered with a length of
 * 0. Not thread-safe.
 */
public final class SalvageReader implements JournalReader
{
    private final ChronicleJournal journal;
    private final OpenJournal parts;
    private JournalReader reader;

    /** A journal without files that can lose entries, such as a simulated one. */
    public interface Source
    {
        /** See {@link SalvageReader#open}. */
        JournalReader readPastDamage(long fromSequence);
    }

    private SalvageReader(final ChronicleJournal journal, final long fromSequence)
    {
        this.journal = journal;
        parts = OpenJournal.of(journal);
        reader = verifyingReader(fromSequence);
    }

    /** Opens a reader that, like {@link Journal#readAhead}, never blocks. */
    public static JournalReader open(final Journal journal, final long fromSequence)
    {
        if (journal instanceof ChronicleJournal files)
        {
            return ReadAhead.start(new SalvageReader(files, fromSequence));
        }

        return journal instanceof Source source ? source.readPastDamage(fromSequence) : journal.readAhead(fromSequence);
    }

    @Override
    public int poll(final EntryHandler handler, final int countLimit)
    {
        if (reader instanceof IntactEntries entries)
        {
            if (!entries.isAtEnd())
            {
                return entries.poll(handler, countLimit);
            }

            replaceReader(verifyingReader(nextSequence()));
        }

        try
        {
            return reader.poll(handler, countLimit);
        }
        catch (final CorruptJournalException ex)
        {
            parts.catalog().reportUnreadable(nextSequence());
            replaceReader(restOfFile(ex));

            return 1;
        }
    }

    private JournalReader verifyingReader(final long fromSequence)
    {
        return new CycleReader(new DurableCycles(parts.catalog(), journal::durableSequence), fromSequence, journal.directBytes());
    }

    private JournalReader restOfFile(final CorruptJournalException damage)
    {
        final long durableSequence = journal.durableSequence(); // Read first: the journal may roll at any time.
        final Cycle cycle = parts.catalog().containing(nextSequence());
        if (null == cycle)
        {
            throw damage;
        }

        final Cycle next = parts.catalog().after(cycle.cycle());
        final JournalStorage storage = new JournalStorage(
            new JournalPaths(parts.config().directory()), journal.journalId(), parts.disk(), journal.directBytes(), 0);
        try
        {
            return new IntactEntries(storage, cycle, nextSequence(),
                null == next ? durableSequence : Math.min(durableSequence, next.firstSequence() - 1));
        }
        catch (final IOException ex)
        {
            damage.addSuppressed(ex);
            throw damage;
        }
    }

    private void replaceReader(final JournalReader next)
    {
        reader.close();
        reader = next;
    }

    @Override
    public long nextSequence()
    {
        return reader.nextSequence();
    }

    @Override
    public void close()
    {
        reader.close();
    }
}
