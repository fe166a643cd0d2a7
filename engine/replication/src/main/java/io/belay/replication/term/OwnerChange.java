package io.belay.replication.term;

import io.belay.sbe.wal.HandoverCode;

/**
 * A change of a market's owner or standby that an operator or another node has requested. A market runs one change at a time, and
 * the change responds to its requester when it finishes. Runs on the owner agent's thread.
 */
interface OwnerChange
{
    int step(long nowNs);

    /** Returns whether the change has finished, successfully or not. */
    boolean isFinished();

    /** Called when another node responds to a HandoverRequest or a Pass. */
    default void onResponse(final int fromNodeId, final long handoverId, final HandoverCode code, final long nowNs)
    {
    }

    /** Called when a term of this node has been established. */
    default void onLive(final long nowNs)
    {
    }

    /** Called when this node has lost ownership of the market, or has failed to obtain it. */
    default void onSteppedDown(final String reason)
    {
    }

    /**
     * Verifies that the local journal contains what the change requires. Called before the term's EpochStart is written.
     *
     * @return false if the check failed and the change has been abandoned.
     */
    default boolean verifyLocalJournal()
    {
        return true;
    }
}
