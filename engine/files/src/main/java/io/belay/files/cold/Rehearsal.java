package io.belay.files.cold;

import io.belay.journal.internal.markets.RehearsalMark;

/**
 * Marks a journal created by {@code rebuild --rehearsal}, using a fixed value in the upper 32 bits of the journal id.
 * <p>
 * Every epoch records the id of its owner's journal, so the marker reaches the standby and survives retention. The cold tier
 * treats a market with such an epoch as a different market whose origin is that id. As a result, the rehearsal cannot write to
 * the cold tier from which it was rebuilt.
 */
public final class Rehearsal
{
    private Rehearsal()
    {
    }

    /** Returns a marked journal id whose lower 32 bits come from the given random number. */
    public static long journalId(final long random)
    {
        return RehearsalMark.addTo(random);
    }

    public static boolean isMarked(final long journalId)
    {
        return RehearsalMark.isIn(journalId);
    }
}
