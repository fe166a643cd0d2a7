package io.belay.replication;

/**
 * A flag through which the snapshot agent's thread asks the owner agent to renew the clock ceilings of markets that are open but
 * idle. The snapshot agent writes no entry itself, and neither thread blocks. Requests that the owner agent has not yet polled
 * are coalesced into one.
 */
public final class CeilingRenewalTimer
{
    /**
     * A ceiling has one second left when its renewal becomes due. The interval is a small fraction of that, because the thread
     * may be parked for a while.
     */
    private static final long INTERVAL_NS = 200_000_000L;

    private volatile boolean isRequested;
    private long nextNs;

    CeilingRenewalTimer(final long nowNs)
    {
        nextNs = nowNs;
    }

    /**
     * Requests a renewal if the interval has elapsed. The snapshot agent calls this in every duty cycle, and does not count it as
     * work, so that an otherwise idle thread can park.
     */
    public void tick(final long nowNs)
    {
        if (nowNs - nextNs >= 0)
        {
            nextNs = nowNs + INTERVAL_NS;
            isRequested = true;
        }
    }

    /** Returns whether a renewal was requested since the previous call. Must be called on the owner agent's thread. */
    boolean pollRequest()
    {
        if (!isRequested)
        {
            return false;
        }

        isRequested = false;

        return true;
    }
}
