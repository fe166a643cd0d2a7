package io.belay.kv.backup;

/**
 * The reason why a frame cannot join the cut yet.
 *
 * @param shard      the shard that must advance first.
 * @param subject    what the frame belongs to, such as "a transaction".
 * @param isDoubtful whether the awaited frame may be in the cut already.
 */
record Wait(ShardCursor shard, String subject, boolean isDoubtful)
{
    Wait(final ShardCursor shard, final String subject)
    {
        this(shard, subject, false);
    }
}
