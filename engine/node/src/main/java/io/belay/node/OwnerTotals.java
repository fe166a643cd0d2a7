package io.belay.node;

import io.belay.clock.TimeBuckets;
import io.belay.replication.OwnerView;

/**
 * What all markets that a node owns come to together. Summed in each pass of the gauges, on the owner agent's thread.
 */
final class OwnerTotals
{
    private final TimeBuckets outcomeTimes = new TimeBuckets();
    private long appends;
    private long held;
    private long durable;
    private long unknown;

    void begin()
    {
        appends = 0;
        held = 0;
        durable = 0;
        unknown = 0;
    }

    void add(final OwnerView market)
    {
        appends += market.appendCount();
        held += market.heldCount();
        durable += market.durableCount();
        unknown += market.unknownCount();
    }

    long appends()
    {
        return appends;
    }

    long held()
    {
        return held;
    }

    long durable()
    {
        return durable;
    }

    long unknown()
    {
        return unknown;
    }

    /** Of the second that is over. */
    TimeBuckets outcomeTimes()
    {
        return outcomeTimes;
    }
}
