package io.belay.replication.term;

import io.belay.replication.MarketDefinition;

/**
 * Runs the {@link OwnerChange}s of one market, at most one at a time.
 */
final class Changes
{
    /** How long a planned change may pause appends before they are rejected. */
    static final long HOLD_NS = 2_000_000_000L;

    /** How long a failed takeover is not retried. Longer than a graceful shutdown, which then does not wait for this market. */
    private static final long REFUSED_NS = 5_000_000_000L;

    private final PlacedMarket market;
    private OwnerChange present;
    private int lenderNodeId = MarketDefinition.NOBODY;
    private long refusedNs;
    private boolean isRefused;

    Changes(final PlacedMarket market)
    {
        this.market = market;
    }

    boolean isBusy()
    {
        return null != present;
    }

    void begin(final OwnerChange next)
    {
        present = next;
        market.unsettle();
    }

    OwnerChange present()
    {
        return present;
    }

    int step(final long nowNs)
    {
        int work = 0;
        if (null != present)
        {
            work = present.step(nowNs);
            present = present.isOver() ? null : present;
        }

        return work;
    }

    /**
     * Sets the node to which the market fails back after that node's restart, or {@link MarketDefinition#NOBODY} for no failback.
     */
    void borrowFrom(final int nodeId)
    {
        lenderNodeId = nodeId;
    }

    int lenderNodeId()
    {
        return lenderNodeId;
    }

    /** Records that the owner, which is shutting down, could not hand the market over. */
    void refuse(final long nowNs)
    {
        isRefused = true;
        refusedNs = nowNs;
    }

    /** Returns whether a takeover has failed so recently that it should not be retried yet. */
    boolean isRefused(final long nowNs)
    {
        isRefused &= nowNs - refusedNs < REFUSED_NS;

        return isRefused;
    }

    boolean isAsExpected()
    {
        return null == present || present.isAsExpected();
    }

    void onLive(final long nowNs)
    {
        if (null != present)
        {
            present.onLive(nowNs);
        }
    }

    void onSteppedDown(final String why)
    {
        lenderNodeId = MarketDefinition.NOBODY;
        if (null != present)
        {
            present.onSteppedDown(why);
        }
    }
}
