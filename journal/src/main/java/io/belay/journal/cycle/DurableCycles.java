package io.belay.journal.cycle;

import java.util.function.LongSupplier;

import io.belay.journal.Cycle;
import io.belay.journal.CycleCursor;

/**
 * Exposes the fsynced entries of a journal that this process is writing.
 *
 * @param catalog         the journal's files.
 * @param durableSequence supplies the last fsynced sequence.
 */
public record DurableCycles(CycleCatalog catalog, LongSupplier durableSequence) implements CycleReader.Source
{
    @Override
    public long readableSequence()
    {
        return durableSequence.getAsLong();
    }

    @Override
    public boolean isExact()
    {
        return true;
    }

    /** An fsynced entry cannot be a write in progress, so an invalid one is corrupt. */
    @Override
    public CycleCursor.Step reread(final CycleCursor cursor)
    {
        return CycleCursor.Step.DEFECT;
    }

    @Override
    public Cycle containing(final long sequence)
    {
        return catalog.containing(sequence);
    }

    @Override
    public Cycle after(final int cycle)
    {
        return catalog.after(cycle);
    }

    @Override
    public long firstSequence()
    {
        return catalog.firstSequence();
    }
}
