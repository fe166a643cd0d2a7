package io.belay.cli.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.cli.watch.ReplicaReport;
import io.belay.kv.RangeMove;
import io.belay.kv.Result;
import io.belay.kv.ShardMap;
import io.belay.kv.Shards;
import io.belay.kv.StoreException;
import io.belay.kv.StoreSurvey;

/**
 * The shards of a store, as far as their replicas respond. No shard needs an owner for it, and none can hide the others.
 *
 * @param store         the name of the store.
 * @param map           the possibly stale shard map, or null if no replica of the first shard serves it.
 * @param marketsByNode the store's markets according to each node that has responded.
 * @param shards        the shards that hold or are receiving a range, and all others for which a replica has responded.
 */
record ShardOverview(String store, ShardMap map, Map<String, List<String>> marketsByNode, List<ShardSummary> shards)
{
    /** @param marketsByNode the result of {@link Shards#marketsByNode}. */
    static ShardOverview of(final String store, final Shards client, final Map<String, List<String>> marketsByNode)
    {
        final StoreSurvey survey = client.survey();
        final ShardMap map = survey.map();
        final List<String> used = null == map ? survey.replicas().keySet().stream().limit(1).toList() :
            Stream.concat(map.shards().stream(), map.pendingMoves().stream().map(RangeMove::destination)).toList();

        // Without the map, a market with a silent replica may be a shard.
        return new ShardOverview(store, map, marketsByNode, Stream.concat(survey.replicas().keySet().stream(), used.stream())
            .distinct().map((market) -> summarize(store, market, survey))
            .filter((shard) -> used.contains(shard.market()) ||
                shard.replicas().stream().anyMatch((replica) -> null == map || replica.isUp())).toList());
    }

    static ShardOverview of(final String store, final Shards client)
    {
        return of(store, client, client.marketsByNode());
    }

    private List<String> configuredMarkets()
    {
        return marketsByNode.values().stream().flatMap(List::stream).distinct().toList();
    }

    private static ShardSummary summarize(final String store, final String market, final StoreSurvey survey)
    {
        final List<ReplicaReport> reports = ReplicaReport.of(store, survey.replicas().getOrDefault(market, Map.of()));
        final ShardSummary responding =
            new ShardSummary(market, reports.stream().filter((each) -> each.isUp() && !each.statistics().isAbsent()).toList());

        // A node that does not respond may store any shard, except one whose owner and standby have responded.
        return responding.hasOwnerAndStandby() ? responding :
            new ShardSummary(market, reports.stream().filter((each) -> !each.isUp() || !each.statistics().isAbsent()).toList());
    }

    /** Returns the response to a request, or nothing if its shard does not respond within the timeout. */
    static <T> Optional<T> ifReachable(final Supplier<T> request)
    {
        try
        {
            return Optional.of(request.get());
        }
        catch (final StoreException ex)
        {
            if (Result.NO_STORE != ex.result() && Result.NO_OWNER != ex.result())
            {
                throw ex;
            }

            return Optional.empty();
        }
    }

    ShardSummary shard(final String market)
    {
        return shards.stream().filter((shard) -> shard.market().equals(market)).findFirst().orElse(null);
    }

    /** Returns the configured markets that hold no range. Requires the map. */
    List<String> spareMarkets()
    {
        return configuredMarkets().stream().filter((market) -> !map.shards().contains(market)).toList();
    }

    boolean isHealthy()
    {
        return problems().isEmpty();
    }

    /** Returns all that is wrong or unknown, as sentences that may contain control characters. */
    List<String> problems()
    {
        final String setting = "belay.kv." + store + ".markets";
        final List<String> problems = new ArrayList<>();
        if (null == map)
        {
            problems.add("the shard map is unknown, because no replica of the first shard serves it");
        }
        else
        {
            map.shards().stream().filter((market) -> !configuredMarkets().contains(market))
                .forEach((market) -> problems.add("shard " + market + " holds keys, but is missing from " + setting));
        }

        if (marketsByNode.values().stream().distinct().count() > 1)
        {
            problems.add(setting + " differs between the nodes: " + marketsByNode.entrySet().stream()
                .map((node) -> node.getKey() + " has " + String.join(",", node.getValue())).collect(Collectors.joining("; ")) +
                ". Give all nodes the same list, and restart 'belay kv serve' where it has changed");
        }

        shards.forEach((shard) -> problems.addAll(shard.problems()));

        return problems;
    }
}
