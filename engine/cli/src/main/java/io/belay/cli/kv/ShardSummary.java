package io.belay.cli.kv;

import io.belay.cli.watch.ReplicaReport;
import io.belay.clock.Hlc;
import io.belay.kv.Statistic;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * What the replicas of one shard have reported.
 *
 * @param market   the market of the shard.
 * @param replicas the reports, without those of nodes that do not store the shard.
 */
record ShardSummary(String market, List<ReplicaReport> replicas)
{
    /** A replica that is further behind its owner's may be one that a former standby has kept. */
    private static final long STANDBY_LAG_MAX = Hlc.of(5_000, 0);

    /** Returns whether the owner's replica and one that follows it have responded. */
    boolean hasOwnerAndStandby()
    {
        return owner().map(ReplicaReport::status).filter((owner) -> replicas.stream().filter(ReplicaReport::isReady)
            .map(ReplicaReport::status).anyMatch((other) -> !other.isOwner() && other.epoch() == owner.epoch() &&
            owner.timestamp() - other.timestamp() <= STANDBY_LAG_MAX)).isPresent();
    }

    /** Returns the replica at the node that owns the shard, if it has responded. A deposed owner may not know it yet. */
    Optional<ReplicaReport> owner()
    {
        return replicas.stream().filter((replica) -> replica.isReady() && replica.status().isOwner())
            .max(Comparator.comparingLong((replica) -> replica.status().epoch()));
    }

    /** Returns the replica that describes the shard best, if any serves clients. */
    Optional<ReplicaReport> newest()
    {
        return owner().or(() ->
            replicas.stream().filter(ReplicaReport::isReady).max(Comparator.comparingLong((replica) -> replica.status().txid())));
    }

    boolean isHealthy()
    {
        return owner().isPresent() && replicas.stream().allMatch(ReplicaReport::isHealthy);
    }

    /** Returns the status word. It is unknown without the owner's replica, because any other may be stale. */
    String state()
    {
        return owner().isEmpty() ? "unknown" : isHealthy() ? "healthy" : "unhealthy";
    }

    /** Returns a gauge of the newest replica. For a counter, which begins when a replica starts, returns the highest value. */
    OptionalLong get(final Statistic statistic)
    {
        return statistic.isCounter() ? replicas.stream().flatMapToLong((replica) -> replica.get(statistic).stream()).max() :
            newest().map((replica) -> replica.get(statistic)).orElse(OptionalLong.empty());
    }

    /** Returns why the state of the shard is unknown, if it is. */
    Optional<String> ownerProblem()
    {
        return owner().isPresent() ? Optional.empty() : Optional.of("shard " + market + ": " + (replicas.isEmpty() ?
            "no replica was found. If the shard is on other machines, set belay.node.NAME.kv for all nodes" :
            "no replica on its owner's node is ready and reachable: check 'belay cluster status'"));
    }

    /** Returns why the shard is not healthy, as sentences that may contain control characters. */
    List<String> problems()
    {
        final Stream<String> ofReplicas = replicas.stream().filter((replica) -> !replica.isHealthy()).map((replica) ->
            "shard " + market + ": " + replica.node() + " " + (replica.isUp() ? replica.problem() : "does not respond"));

        return Stream.concat(ownerProblem().stream(), ofReplicas).toList();
    }
}
