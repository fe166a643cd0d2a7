package io.belay.replication.replica;

/**
 * The state of a replica's session with the owner of one market.
 */
public enum ReplicaState
{
    /** There is no session. */
    IDLE,
    /** The replica has accepted an owner, fenced all others and reported its log. It does not accept entries yet. */
    OPENED,
    /** The owner and the replica agree on a common point. The replica appends and acknowledges the entries after it. */
    MATCHED,
    /** The session has failed, for example after a gap or a storage error. The owner must open a new one. */
    BROKEN;

    boolean canTransitionTo(final ReplicaState next)
    {
        return switch (next)
        {
            case IDLE, OPENED -> true;
            case MATCHED -> OPENED == this;
            case BROKEN -> OPENED == this || MATCHED == this;
        };
    }
}
