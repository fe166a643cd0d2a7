package io.belay.replication.log;

/**
 * Receives the owner agent's events for the event log. The methods are called on the owner agent's thread, and must not block.
 */
public interface OwnerEvents
{
    /** A listener that ignores all events. */
    OwnerEvents NONE = new OwnerEvents()
    {
    };

    /** Called when a market changes state. The reason is empty if none is known. */
    default void onState(final long marketId, final OwnerState state, final String reason)
    {
    }

    /** Called when the timestamps cease to follow the wall clock, and when they follow it again. */
    default void onClock(final String what, final String cause, final long durationNs)
    {
    }

    /** Called before a term begins in which this node takes over from an unresponsive owner. */
    default void onFailover(final long marketId)
    {
    }

    /** Called before a standby is replaced by a follower for being slow. */
    default void onSlowStandby(final long marketId)
    {
    }

    /**
     * Called when an operator command has ended as DONE, REFUSED or FAILED. The market id is 0 if the command applies to all
     * markets of a node.
     */
    default void onCommand(
        final String command,
        final Caller caller,
        final long marketId,
        final String result,
        final String text,
        final long durationNs)
    {
    }
}
