package io.belay.wake;

/**
 * Decides whether a short wait is worth its time. After each wait that brought nothing, twice as many are skipped; after one that
 * paid off, none. Not thread-safe.
 * <p>
 * A waiting thread yields. If all CPUs are busy, that gives a whole time slice to another thread, such as a compiler. The awaited
 * event has happened by then, but the wait has cost as much as dozens of waits gain, so it counts as a failure.
 */
public final class WaitBackoff
{
    /** Less than a time slice, and more than those take who are waited for. */
    public static final long LATE_NS = 500_000;
    /** For so much of a late wait one is left out. */
    static final long SKIP_NS = 50_000;
    private static final int SKIPS_MAX = 255;

    private int skips;
    private int skipsLeft;

    /** Asked once for each occasion. How a wait has ended is told before the next one. */
    public boolean isToWait()
    {
        final boolean isToWait = 0 == skipsLeft;
        skipsLeft -= isToWait ? 0 : 1;

        return isToWait;
    }

    /**
     * @param hasPaid whether what was waited for has come.
     * @param tookNs  since the thread last knew that it had not.
     */
    public void ended(final boolean hasPaid, final long tookNs)
    {
        final boolean isLate = tookNs >= LATE_NS;
        skips = hasPaid && !isLate ? 0 : (int)Math.min(Math.max(2L * skips + 1, isLate ? tookNs / SKIP_NS : 0), SKIPS_MAX);
        skipsLeft = skips;
    }
}
