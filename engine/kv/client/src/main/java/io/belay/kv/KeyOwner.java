package io.belay.kv;

import io.belay.support.api.PublicApi;

/**
 * Where a key lives, as returned by {@link BelayStore#ownerOf}.
 *
 * @param shard the market of the shard that holds the key.
 * @param node  the node that owns that market; empty if the replica at that node has not responded.
 */
@PublicApi
public record KeyOwner(String shard, String node)
{
}
