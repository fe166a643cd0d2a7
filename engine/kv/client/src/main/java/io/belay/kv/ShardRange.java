package io.belay.kv;

/**
 * A range of keys, and the shard that holds it according to the {@link ShardMap}.
 *
 * @param range the keys.
 * @param shard the market of the shard.
 */
public record ShardRange(Range range, String shard)
{
}
