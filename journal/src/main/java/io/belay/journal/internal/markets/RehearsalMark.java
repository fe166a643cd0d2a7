package io.belay.journal.internal.markets;

/** The upper 32 bits of the id of a journal that {@code rebuild --rehearsal} has created. */
public final class RehearsalMark
{
    private static final long MARK = 0x5245_4845L << Integer.SIZE;
    private static final long RANDOM_BITS = 0xFFFF_FFFFL;

    private RehearsalMark()
    {
    }

    public static long addTo(final long journalId)
    {
        return MARK | (journalId & RANDOM_BITS);
    }

    public static boolean isIn(final long journalId)
    {
        return MARK == (journalId & ~RANDOM_BITS);
    }
}
