package io.belay.wake;

/**
 * Decides whether a short yielding wait is worthwhile, with exponential backoff. Each failed wait doubles the number of waits
 * that are skipped, and a successful wait resets it to zero. Not thread-safe.
 * <p>
 * If all CPUs are busy, a yield gives a whole time slice to another thread, such as a compiler. The awaited event has happened by
 * then, but the wait has cost as much as dozens of waits gain, so it counts as a failure.
 */
public final class WaitBackoff
{
    /** A wait of this length counts as late. It is less than a time slice, and more than the awaited events normally take. */
    public static final long LATE_NS = 500_000;
    /** After a late wait, one wait is skipped for each such interval that it took. */
    static final long SKIP_NS = 50_000;
    private static final int SKIPS_MAX = 255;

    private int skips;
    private int skipsLeft;

    /**
     * Returns whether to wait this time. Call it once per opportunity, and report each wait to {@link #onWaitEnded} before the
     * next.
     */
    public boolean shouldWait()
    {
        final boolean shouldWait = 0 == skipsLeft;
        skipsLeft -= shouldWait ? 0 : 1;

        return shouldWait;
    }

    /**
     * Records the result of a wait.
     *
     * @param hasSucceeded whether the awaited event happened.
     * @param tookNs  the duration of the wait.
     */
    public void onWaitEnded(final boolean hasSucceeded, final long tookNs)
    {
        final boolean isLate = tookNs >= LATE_NS;
        skips = hasSucceeded && !isLate ? 0 : (int)Math.min(Math.max(2L * skips + 1, isLate ? tookNs / SKIP_NS : 0), SKIPS_MAX);
        skipsLeft = skips;
    }
}
