package io.belay.node.runtime;

/**
 * Whether a short wait is worth its time: after each one in vain twice as many are left out, and none once one has paid.
 * <p>
 * Who waits yields. Where all processors are busy, that gives a whole time slice to a compiler or the like: then what was waited
 * for has come, but the wait has cost as much as dozens of them gain.
 */
final class VainWaits
{
    /** Less than a time slice, and more than those take who are waited for. */
    static final long LATE_NS = 500_000;
    /** For so much of a late wait one is left out. */
    static final long SKIP_NS = 50_000;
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

    /**
     * @param hasPaid whether what was waited for has come.
     * @param tookNs  since the thread last knew that it had not.
     */
    void ended(final boolean hasPaid, final long tookNs)
    {
        final boolean isLate = tookNs >= LATE_NS;
        skips = hasPaid && !isLate ? 0 : (int)Math.min(Math.max(2L * skips + 1, isLate ? tookNs / SKIP_NS : 0), SKIPS_MAX);
        skipsLeft = skips;
    }
}
