package io.belay.kv.backup;

/**
 * The reason why a frame cannot join the cut yet.
 *
 * @param shard   the shard that must advance first.
 * @param subject what the frame belongs to, such as "a transaction".
 */
record Wait(ShardCursor shard, String subject)
{
}
