package io.belay.kv;

import java.util.Map;

import io.belay.support.api.PublicApi;

/**
 * What the replicas of all shards have reported at about the same time, as returned by {@link Shards#survey}.
 *
 * @param replicas the responses by market, with the first shard first, and then by node as in {@link BelayStore#statistics}. The
 *                 value is null for a replica that did not respond. Nodes that do not store a shard are included, and their
 *                 responses are {@linkplain ReplicaStatistics#isAbsent absent}.
 * @param map      the shard map as far as a replica has applied it, or null if no replica of the first shard has provided it.
 */
@PublicApi
public record StoreSurvey(Map<String, Map<String, ReplicaStatistics>> replicas, ShardMap map)
{
}
