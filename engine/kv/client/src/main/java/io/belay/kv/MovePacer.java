package io.belay.kv;

/** Limits the copying of a range to a share of the time, which leaves the rest to the store's clients. */
final class MovePacer
{
    static final int PERCENT_MAX = 100;
    static final int LONG_FRAME_BYTES = 256 << 10;

    /** Such a frame blocks the destination's thread for about a millisecond. */
    private static final int SHORT_FRAME_BYTES = 32 << 10;
    /** A stalled frame must not cause a pause in which another mover takes over. */
    private static final long PAUSE_NS_MAX = RangeMover.TAKEOVER_NS / 6;

    private final int percent;

    MovePacer(final int percent)
    {
        if (percent < 1 || percent > PERCENT_MAX)
        {
            throw new IllegalArgumentException("the pace of a move must be from 1 to 100 percent, but is " + percent);
        }

        this.percent = percent;
    }

    boolean isUnlimited()
    {
        return PERCENT_MAX == percent;
    }

    /** A slower pace also has shorter frames, because clients wait while a frame is replicated and applied. */
    int frameBytes()
    {
        return Math.max(SHORT_FRAME_BYTES, LONG_FRAME_BYTES * percent / PERCENT_MAX);
    }

    /** Returns the pause after a frame that took the given time to read and import. */
    long pauseNs(final long workNs)
    {
        return Math.min(workNs * (PERCENT_MAX - percent) / percent, PAUSE_NS_MAX);
    }
}
