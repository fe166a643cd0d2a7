package io.belay.kv.wire;

import io.belay.support.api.PublicApi;

/**
 * The work that a replica leaves to the lock resolver and the range mover of its process.
 *
 * @param isOwner      whether the replica's node owns the shard. Other replicas act only if the owner's replica does not.
 * @param hasLocks     whether transactions are prepared in the shard.
 * @param hasDecisions whether the shard has decisions to forget.
 * @param needsMover   whether the shard has a shard map with a pending operation.
 */
@PublicApi
public record ShardDuties(boolean isOwner, boolean hasLocks, boolean hasDecisions, boolean needsMover)
{
    /** The duties of a replica that has no work to leave, or is not running. */
    public static final ShardDuties NONE = new ShardDuties(false, false, false, false);

    public boolean needsResolver()
    {
        return hasLocks || (isOwner && hasDecisions);
    }
}
