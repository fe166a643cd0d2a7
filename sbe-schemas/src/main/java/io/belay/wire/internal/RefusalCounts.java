package io.belay.wire.internal;

/** Fits the number of a session's refused appends into the 32-bit field {@code refusalsSeen}. */
public final class RefusalCounts
{
    private static final long NULL_VALUE = 0xFFFF_FFFFL;

    private RefusalCounts()
    {
    }

    /** Returns the low bits. The null value would let an append overtake others, so a distant count replaces it. */
    public static long encode(final long count)
    {
        final long low = count & NULL_VALUE;

        return NULL_VALUE == low ? Integer.MAX_VALUE : low;
    }
}
