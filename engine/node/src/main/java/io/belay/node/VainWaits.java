package io.belay.node;

/**
 * Whether a short wait is worth its time: after each one in vain twice as many are left out, and none once one has paid.
 */
final class VainWaits
{
    private static final int SKIPS_MAX = 255;

    private int skips;
    private int skipsLeft;

    /** Asked once for each occasion. How a wait has ended is told before the next one. */
    boolean isToWait()
    {
        final boolean isToWait = 0 == skipsLeft;
        skipsLeft -= isToWait ? 0 : 1;

        return isToWait;
    }

    void ended(final boolean hasPaid)
    {
        skips = hasPaid ? 0 : Math.min(2 * skips + 1, SKIPS_MAX);
        skipsLeft = skips;
    }
}
