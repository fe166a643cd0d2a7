package io.belay.replication.log;

/** Told what an operator will later want to know of an owner. On the owner agent's thread, so it must not wait. */
public interface OwnerEvents
{
    /** Keeps nothing. */
    OwnerEvents NONE = new OwnerEvents()
    {
    };

    /** A market is in another state; why is empty where no reason is known. */
    default void onState(final long marketId, final OwnerState state, final String why)
    {
    }

    /** The term that begins next is that of an heir, whose owner is silent. */
    default void onFailover(final long marketId)
    {
    }

    /** An operator's command has ended, as DONE, REFUSED or FAILED. The market is 0 for all of a node. */
    default void onCommand(
        final String command,
        final Caller caller,
        final long marketId,
        final String ending,
        final String text,
        final long durationNs)
    {
    }
}
