package io.belay.kv;

import io.belay.support.api.PublicApi;

/**
 * A range of keys, and the shard that holds it according to the {@link ShardMap}.
 *
 * @param range the keys.
 * @param shard the market of the shard.
 */
@PublicApi
public record ShardRange(Range range, String shard)
{
}
