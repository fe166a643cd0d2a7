package io.belay.files.cold;

/**
 * Marks the journal that {@code rebuild --rehearsal} makes, by the upper half of its id.
 * <p>
 * Every epoch records the id of its owner's journal, so the mark reaches the standby and outlasts retention. A market with such
 * an epoch is a different market for a cold tier: its origin is that id, so the place that it came from refuses it.
 */
public final class Rehearsal
{
    private static final long MARK = 0x5245_4845L << Integer.SIZE;
    private static final long RANDOM_BITS = 0xFFFF_FFFFL;

    private Rehearsal()
    {
    }

    /** Returns a marked journal id that keeps the lower half of a random number. */
    public static long journalId(final long random)
    {
        return MARK | (random & RANDOM_BITS);
    }

    public static boolean isMarked(final long journalId)
    {
        return MARK == (journalId & ~RANDOM_BITS);
    }
}
