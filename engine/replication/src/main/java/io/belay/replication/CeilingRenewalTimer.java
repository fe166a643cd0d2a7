package io.belay.replication;

import java.util.concurrent.TimeUnit;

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

    private static final int RENEWALS_PER_AGE_LIMIT = 8;
    private static final long ALL_INTERVAL_MS_MIN = TimeUnit.SECONDS.toMillis(1);
    private static final long ALL_INTERVAL_MS_MAX = TimeUnit.HOURS.toMillis(1);

    private volatile boolean isRequested;
    private long nextNs;
    private long allIntervalNs = Long.MAX_VALUE;
    private long allRenewedNs;

    CeilingRenewalTimer(final long nowNs)
    {
        nextNs = nowNs;
        allRenewedNs = nowNs;
    }

    /**
     * Makes the markets that no client has open renew their ceilings too, several times per age limit. Journals roll, and backups
     * expire, only when an entry arrives. Must be called before the agents start; the shortest limit applies.
     *
     * @param ageMs the limit in milliseconds, or 0 for none.
     */
    public void renewAllForAgeLimit(final long ageMs)
    {
        if (ageMs > 0)
        {
            final long intervalMs = Math.max(ALL_INTERVAL_MS_MIN, Math.min(ageMs / RENEWALS_PER_AGE_LIMIT, ALL_INTERVAL_MS_MAX));
            allIntervalNs = Math.min(allIntervalNs, TimeUnit.MILLISECONDS.toNanos(intervalMs));
        }
    }

    /** Returns whether this renewal is for all markets. Must be called on the owner agent's thread. */
    boolean pollAllDue(final long nowNs)
    {
        final boolean isDue = nowNs - allRenewedNs >= allIntervalNs;
        allRenewedNs = isDue ? nowNs : allRenewedNs;

        return isDue;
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
