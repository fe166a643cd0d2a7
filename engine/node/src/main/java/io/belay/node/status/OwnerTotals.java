package io.belay.node.status;

import io.belay.clock.TimeBuckets;
import io.belay.replication.OwnerView;

/**
 * What all markets that a node owns come to together. Summed in each pass of the gauges, on the owner agent's thread.
 */
public final class OwnerTotals
{
    private final TimeBuckets outcomeTimes = new TimeBuckets();
    private long appends;
    private long held;
    private long durable;
    private long unknown;

    public void begin()
    {
        appends = 0;
        held = 0;
        durable = 0;
        unknown = 0;
    }

    public void add(final OwnerView market)
    {
        appends += market.appendCount();
        held += market.heldCount();
        durable += market.durableCount();
        unknown += market.unknownCount();
    }

    public long appends()
    {
        return appends;
    }

    public long held()
    {
        return held;
    }

    public long durable()
    {
        return durable;
    }

    public long unknown()
    {
        return unknown;
    }

    /** Of the second that is over. */
    public TimeBuckets outcomeTimes()
    {
        return outcomeTimes;
    }
}
