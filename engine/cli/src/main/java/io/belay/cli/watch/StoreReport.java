package io.belay.cli.watch;

import io.belay.kv.RangeMove;
import io.belay.kv.ReplicaStatistics;
import io.belay.kv.ShardMap;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What the replicas of one key-value store on this machine have reported.
 *
 * @param name         the name of the store.
 * @param shards       one entry for each market of the store, with the first shard first.
 * @param lastMap      the shard map that was read last, or null if none ever was.
 * @param isMapCurrent whether that map has just been read from the replica that owns the first shard.
 */
public record StoreReport(String name, List<Shard> shards, ShardMap lastMap, boolean isMapCurrent)
{
    /**
     * The replicas of one shard.
     *
     * @param name        the market of the shard; empty if the store has only one market.
     * @param replicas    the replicas, sorted by node. They include those that have not responded.
     * @param absentNodes the nodes that have reported that they do not store the shard.
     */
    public record Shard(String name, List<ReplicaReport> replicas, List<String> absentNodes)
    {
        /** @param responses the responses by node, with null for a replica that has not responded. */
        static Shard of(final String store, final String name, final Map<String, ReplicaStatistics> responses)
        {
            final Map<String, ReplicaStatistics> replicas = new TreeMap<>(responses);
            replicas.values().removeIf((response) -> null != response && response.isAbsent());

            return new Shard(name, ReplicaReport.of(store, replicas),
                responses.keySet().stream().filter((node) -> !replicas.containsKey(node)).toList());
        }

        boolean hasOwner()
        {
            return replicas.stream().anyMatch((replica) -> replica.isReady() && replica.status().isOwner());
        }
    }

    public boolean hasSeveralMarkets()
    {
        return shards.size() > 1;
    }

    /** Returns the shards without which clients fail, as far as this machine knows; none for a store with one market. */
    List<String> neededShards()
    {
        final Stream<String> mapped = null == lastMap ? Stream.empty() :
            Stream.concat(lastMap.shards().stream(), lastMap.pendingMoves().stream().limit(1).map(RangeMove::destination));

        return hasSeveralMarkets() ? Stream.concat(Stream.of(shards.get(0).name), mapped).distinct().toList() : List.of();
    }

    /** Returns the shard map if it is current. That of a standby may show a move that has ended long ago. */
    public Optional<ShardMap> currentMap()
    {
        return isMapCurrent ? Optional.of(lastMap) : Optional.empty();
    }
}
