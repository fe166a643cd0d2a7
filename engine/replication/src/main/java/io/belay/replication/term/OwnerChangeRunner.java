package io.belay.replication.term;

import io.belay.replication.MarketDefinition;

/**
 * Runs the {@link OwnerChange}s of one market, at most one at a time.
 */
final class OwnerChangeRunner
{
    /** How long a planned change may pause appends before they are rejected. */
    static final long PAUSE_TIMEOUT_NS = 2_000_000_000L;

    /** How long a failed takeover is not retried. Longer than a graceful shutdown, which then does not wait for this market. */
    private static final long TAKEOVER_BACKOFF_NS = 5_000_000_000L;

    private final MarketOwnership market;
    private OwnerChange current;
    private int failbackNodeId = MarketDefinition.NOBODY;
    private boolean hasBegunFailbackSwap;
    private long takeoverFailedNs;
    private boolean isTakeoverBackedOff;

    OwnerChangeRunner(final MarketOwnership market)
    {
        this.market = market;
    }

    boolean isBusy()
    {
        return null != current;
    }

    /** A stopping owner may die or stall before it passes the market, so waiting for it must not delay a failover. */
    boolean allowsFailover()
    {
        return null == current || (current instanceof final Promotion promotion && promotion.isAwaitingStoppingOwner());
    }

    /** Ends the change that {@link #allowsFailover() allowed} a failover, if there is one. */
    void onFailover()
    {
        current = null;
    }

    void begin(final OwnerChange next)
    {
        current = next;
        market.activate();
    }

    OwnerChange current()
    {
        return current;
    }

    int step(final long nowNs)
    {
        int work = 0;
        if (null != current)
        {
            work = current.step(nowNs);
            current = current.isFinished() ? null : current;
        }

        return work;
    }

    /**
     * Sets the node to which the market fails back after that node's restart, or {@link MarketDefinition#NOBODY} for no failback.
     */
    void failBackTo(final int nodeId)
    {
        failbackNodeId = nodeId;
        hasBegunFailbackSwap = false;
    }

    /** Returns true once per failback: making the returned node the standby pauses appends, so it is tried only once. */
    boolean tryBeginFailbackSwap()
    {
        final boolean isFirst = !hasBegunFailbackSwap;
        hasBegunFailbackSwap = true;

        return isFirst;
    }

    int failbackNodeId()
    {
        return failbackNodeId;
    }

    /** Records that the owner, which is shutting down, could not hand the market over. */
    void onTakeoverFailed(final long nowNs)
    {
        isTakeoverBackedOff = true;
        takeoverFailedNs = nowNs;
    }

    /** Returns whether a takeover has failed so recently that it should not be retried yet. */
    boolean isTakeoverBackedOff(final long nowNs)
    {
        isTakeoverBackedOff &= nowNs - takeoverFailedNs < TAKEOVER_BACKOFF_NS;

        return isTakeoverBackedOff;
    }

    boolean isAsExpected()
    {
        return null == current || current.verifyLocalJournal();
    }

    void onLive(final long nowNs)
    {
        if (null != current)
        {
            current.onLive(nowNs);
        }
    }

    void onSteppedDown(final String reason)
    {
        failbackNodeId = MarketDefinition.NOBODY;
        if (null != current)
        {
            current.onSteppedDown(reason);
        }
    }
}
