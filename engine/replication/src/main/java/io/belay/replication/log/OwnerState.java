package io.belay.replication.log;

/**
 * The state of a node's term as the owner of one market. Appends are accepted only in {@link #LIVE}.
 */
public enum OwnerState
{
    /** A new epoch is proposed, and the local journal's status is awaited. */
    OPENING_OWN(0),
    /** The standby is being asked for its status, matched and caught up. */
    OPENING_STANDBY(1),
    /** The EpochStart is being written, and must be fsynced at W replicas. */
    ESTABLISHING(2),
    /** The epoch is established, and appends are accepted. */
    LIVE(3),
    /**
     * The standby is unavailable or lagging. No frame is written until it is matched and caught up again, within the same epoch.
     */
    REPAIRING(4),
    /** Another node owns the market, as far as this node knows. The local journal accepts that node's entries. */
    FOLLOWING(5),
    /** The last frame has been written, and the market is being handed over to another node. */
    PASSING(6);

    private final int code;

    OwnerState(final int code)
    {
        this.code = code;
    }

    /** Returns the value that represents this state in status counters. */
    public int code()
    {
        return code;
    }

    public boolean canTransitionTo(final OwnerState next)
    {
        return switch (next)
        {
            case OPENING_OWN -> true; // A new term may begin in any state.
            case OPENING_STANDBY -> OPENING_OWN == this;
            case ESTABLISHING -> OPENING_OWN == this || OPENING_STANDBY == this;
            case LIVE -> ESTABLISHING == this || REPAIRING == this;
            case REPAIRING -> LIVE == this || PASSING == this;
            case PASSING -> LIVE == this;
            case FOLLOWING -> FOLLOWING != this;
        };
    }
}
