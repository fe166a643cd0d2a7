package io.belay.node.status;

import io.belay.clock.TimeBuckets;
import io.belay.replication.OwnerView;

/**
 * Sums the counts of all of a node's markets at each refresh of the gauges. Confined to the owner agent's thread.
 */
public final class OwnerTotals
{
    private final TimeBuckets outcomeTimes = new TimeBuckets();
    private long appends;
    private long earlyAcks;
    private long durable;
    private long unknown;
    private long deletedAppends;
    private long deletedEarlyAcks;
    private long deletedDurable;
    private long deletedUnknown;

    public void begin()
    {
        appends = deletedAppends;
        earlyAcks = deletedEarlyAcks;
        durable = deletedDurable;
        unknown = deletedUnknown;
    }

    public void add(final OwnerView market)
    {
        appends += market.appendCount();
        earlyAcks += market.earlyAckCount();
        durable += market.durableCount();
        unknown += market.unknownCount();
    }

    /** Keeps the counts of a deleted market in all later sums. Call this once, after its last {@link #add}. */
    public void onDeleted(final OwnerView market)
    {
        deletedAppends += market.appendCount();
        deletedEarlyAcks += market.earlyAckCount();
        deletedDurable += market.durableCount();
        deletedUnknown += market.unknownCount();
        outcomeTimes.add(market.outcomeTimes());
    }

    public long appends()
    {
        return appends;
    }

    public long earlyAcks()
    {
        return earlyAcks;
    }

    public long durable()
    {
        return durable;
    }

    public long unknown()
    {
        return unknown;
    }

    /** Returns the acknowledgement latencies of the second that has just ended. */
    public TimeBuckets outcomeTimes()
    {
        return outcomeTimes;
    }
}
