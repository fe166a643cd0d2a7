package io.belay.replication.term;

/**
 * Decides when a degraded market adds its standby although that is {@linkplain SlowStandbyDetector slow}. A disk or link that is
 * always slow must not leave the market with one replica for ever. The standby qualifies after half a minute in which it has
 * always responded well within the replica timeout, because it would then not be dropped again. Each attempt pauses appends, so
 * the wait doubles with each one.
 */
final class SlowJoinTimer
{
    private static final long WAIT_NS_MIN = 30_000_000_000L;
    private static final long WAIT_NS_MAX = 16 * WAIT_NS_MIN;

    private final long silenceNsMax;
    private long waitNs = WAIT_NS_MIN;
    private boolean isRunning;
    private boolean isDue;
    private long startNs;
    private long progressNs;

    SlowJoinTimer(final long replicaTimeoutNs)
    {
        silenceNsMax = replicaTimeoutNs - replicaTimeoutNs / 4;
    }

    /**
     * Records a check of the standby.
     *
     * @param isWaiting whether entries are outstanding, of which it has acknowledged none since the previous check.
     */
    void onCheck(final boolean isSlow, final boolean isWaiting, final long nowNs)
    {
        if (!isRunning || nowNs - progressNs > silenceNsMax)
        {
            restart();
            isRunning = isSlow;
            startNs = nowNs;
        }

        progressNs = isWaiting ? progressNs : nowNs;
        isDue = isRunning && nowNs - startNs >= waitNs;
    }

    boolean isDue()
    {
        return isDue;
    }

    /** Returns how long a slow standby may take for the last entries, or 0 if the timer is not due. */
    long pauseNs()
    {
        return isDue ? 3 * silenceNsMax : 0;
    }

    /** Records that an attempt to add the standby has ended. */
    void onAttemptEnded(final boolean hasJoined)
    {
        if (isDue || hasJoined)
        {
            waitNs = isDue ? waitNs : WAIT_NS_MIN;
            restart();
        }
    }

    private void restart()
    {
        waitNs = isDue ? Math.min(2 * waitNs, WAIT_NS_MAX) : waitNs;
        isRunning = false;
        isDue = false;
    }
}
