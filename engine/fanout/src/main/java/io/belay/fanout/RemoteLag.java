package io.belay.fanout;

/**
 * A remote reader's lag, derived from its server's last report and the frames delivered since. A report travels in order with
 * the frames, so a slow reader receives it late. An old report still proves that frames remain, but not that none do.
 */
final class RemoteLag
{
    /** The maximum time since a report was requested for which it can show that the reader has caught up. */
    static final long REPORT_AGE_MAX_NS = 2_000_000_000L;

    private long remaining = BelayReader.UNKNOWN_LAG;
    private long requestTimeNs;

    void reset()
    {
        remaining = BelayReader.UNKNOWN_LAG;
    }

    void onReport(final long lagFrames, final long requestedNs)
    {
        remaining = Math.max(BelayReader.UNKNOWN_LAG, lagFrames);
        requestTimeNs = requestedNs;
    }

    void onFrameDelivered()
    {
        if (remaining > 0)
        {
            remaining--;
        }
    }

    /**
     * Returns the lag in frames, or {@link BelayReader#UNKNOWN_LAG}.
     *
     * @param hasUndelivered whether a frame has arrived that has not been delivered.
     */
    long frames(final boolean hasUndelivered, final long nowNs)
    {
        if (0 != remaining)
        {
            return remaining;
        }

        if (nowNs - requestTimeNs > REPORT_AGE_MAX_NS)
        {
            return BelayReader.UNKNOWN_LAG;
        }

        return hasUndelivered ? 1 : 0;
    }
}
