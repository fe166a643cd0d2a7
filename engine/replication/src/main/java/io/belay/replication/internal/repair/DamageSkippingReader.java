package io.belay.replication.internal.repair;

import io.belay.journal.CorruptJournalException;
import io.belay.journal.EntryHandler;
import io.belay.journal.Journal;
import io.belay.journal.JournalReader;
import io.belay.journal.internal.SalvageReader;

/**
 * A journal reader that changes to a {@link SalvageReader} at the first unreadable entry, so that damage affects only the
 * markets that it touches. The caller must detect gaps in a market's positions, and must identify superseded entries by the
 * market's epoch chain. Not thread-safe.
 */
public final class DamageSkippingReader implements JournalReader
{
    private final Journal journal;
    private JournalReader reader;
    private CorruptJournalException damage;

    /** Takes ownership of a reader of the journal. */
    public DamageSkippingReader(final Journal journal, final JournalReader reader)
    {
        this.journal = journal;
        this.reader = reader;
    }

    @Override
    public int poll(final EntryHandler handler, final int countLimit)
    {
        if (null != damage)
        {
            return reader.poll(
                (sequence, buffer, offset, length) -> 0 == length || handler.onEntry(sequence, buffer, offset, length),
                countLimit);
        }

        try
        {
            return reader.poll(handler, countLimit);
        }
        catch (final CorruptJournalException ex)
        {
            final JournalReader next = SalvageReader.open(journal, reader.nextSequence());
            reader.close();
            reader = next;
            damage = ex;

            return 1;
        }
    }

    /** Returns the first damage that was found, or null if there was none. */
    public CorruptJournalException damage()
    {
        return damage;
    }

    /** Returns whether a background thread is reading more entries, so that an empty poll does not mean the end. */
    public boolean isPrefetching()
    {
        return null != damage && reader.nextSequence() <= journal.durableSequence();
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
