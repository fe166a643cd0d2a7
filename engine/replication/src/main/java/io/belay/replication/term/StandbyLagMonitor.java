package io.belay.replication.term;

/**
 * Decides whether the status reports the standby of a market at W=2 as slow. It is slow once several acknowledgements, over
 * several seconds, have come much later than those of the local journal. A single stall therefore does not count. The report ends
 * when later entries have been acknowledged in time, or when the market has been idle for a while.
 */
final class StandbyLagMonitor
{
    private static final long LAG_NS_MIN = 250_000_000;
    private static final int LATE_ACKS = 3;
    private static final long DURATION_NS = 3_000_000_000L;
    private static final long IDLE_NS = 30_000_000_000L;

    private final long lagNsMax;
    private int lateCount;
    private long firstLateNs;
    private long lastLateNs;
    /** The market's last position when an acknowledgement was last counted, and last seen, to be late. */
    private long countedPosition;
    private long latePosition;

    StandbyLagMonitor(final long replicaTimeoutNs)
    {
        lagNsMax = Math.max(LAG_NS_MIN, replicaTimeoutNs / 4);
    }

    /** Records by how much the standby lags behind the local journal, and returns whether it is slow. */
    boolean sample(final long lagNs, final long ackedPosition, final long lastPosition, final long nowNs)
    {
        if (lagNs > lagNsMax)
        {
            firstLateNs = 0 == lateCount ? nowNs : firstLateNs;
            if (0 == lateCount || (lateCount < LATE_ACKS && ackedPosition >= countedPosition))
            {
                lateCount++;
                countedPosition = lastPosition;
            }

            lastLateNs = nowNs;
            latePosition = lastPosition;
        }
        else if (nowNs - lastLateNs > (ackedPosition > latePosition ? DURATION_NS : IDLE_NS))
        {
            reset();
        }

        return LATE_ACKS == lateCount && lastLateNs - firstLateNs >= DURATION_NS;
    }

    void reset()
    {
        lateCount = 0;
    }
}
