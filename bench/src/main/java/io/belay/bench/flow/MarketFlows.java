package io.belay.bench.flow;

import java.util.List;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * Merges the flows of all markets in timestamp order. On a tie, the market that comes first in the list wins.
 */
public final class MarketFlows
{
    private final OrderFlow[] flows;
    private final OrderEvent[] heads;
    private final long firstTimeNs;
    private int market = -1;
    private long number;

    /**
     * Creates the merged flow.
     *
     * @param flows       one flow per market; at least one.
     * @param firstNumber the number to give to the first event.
     */
    public MarketFlows(final List<? extends OrderFlow> flows, final long firstNumber)
    {
        number = firstNumber - 1;
        this.flows = flows.toArray(new OrderFlow[0]);
        heads = new OrderEvent[this.flows.length];
        long earliestNs = Long.MAX_VALUE;
        for (int i = 0; i < heads.length; i++)
        {
            heads[i] = new OrderEvent().wrap(new UnsafeBuffer(new byte[OrderEvent.LENGTH]), 0);
            this.flows[i].next(heads[i]);
            earliestNs = Math.min(earliestNs, heads[i].timeNs());
        }

        firstTimeNs = earliestNs;
    }

    /** Advances to the next event. */
    public void advance()
    {
        if (market >= 0)
        {
            flows[market].next(heads[market]);
        }

        market = 0;
        for (int i = 1; i < heads.length; i++)
        {
            if (heads[i].timeNs() < heads[market].timeNs())
            {
                market = i;
            }
        }

        number++;
        heads[market].number(number);
    }

    /**
     * Returns the current event, with its number set. The event is valid until {@link #advance()}.
     */
    public OrderEvent event()
    {
        return heads[market];
    }

    /**
     * Returns the index of the current event's market.
     */
    public int market()
    {
        return market;
    }

    /**
     * Returns the time from the first event to the current one in nanoseconds.
     */
    public long timeNs()
    {
        return heads[market].timeNs() - firstTimeNs;
    }
}
