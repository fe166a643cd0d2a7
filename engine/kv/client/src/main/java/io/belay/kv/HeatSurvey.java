package io.belay.kv;

import io.belay.kv.wire.HeatSeries;
import io.belay.kv.wire.HeatSummary;
import io.belay.kv.wire.RangeTable;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects the samples of all replicas of the shards that have held a range within the last minutes. It asks the shards in
 * parallel, so unreachable ones cost one timeout together. The caller holds the connection's lock.
 */
final class HeatSurvey
{
    /** How long to wait for further replicas of a shard once one has responded. */
    private static final long STATUS_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(4);
    private static final int REPLICAS_MAX = 2;

    private final Connection connection;
    private final int minuteCount;
    private final long firstMinute;
    private final long timeoutNs;
    private final Map<String, ShardHeat> shards = new TreeMap<>();
    private final List<String> problems = new ArrayList<>();

    /** The requests to one shard: for the samples by node, and for the range table, which may be null. */
    private record Requests(ShardConnection shard, Map<String, Inspection> samples, Inspection table)
    {
        Stream<Inspection> all()
        {
            return Stream.concat(samples.values().stream(), Stream.ofNullable(table));
        }
    }

    HeatSurvey(final Connection connection, final int minuteCount, final long nowMs)
    {
        this.connection = connection;
        this.minuteCount = minuteCount;
        firstMinute = nowMs / HeatSeries.MINUTE_MS + 1 - minuteCount;
        timeoutNs = Math.min(TIMEOUT_NS, connection.timeoutNs());
    }

    KeyHeat run(final ShardMap map)
    {
        for (List<String> markets = map.shards(); !markets.isEmpty(); markets = missingPredecessors())
        {
            survey(markets.stream().map(connection.router::nameOf).map(connection.router::shard).toList(), map.version() > 0);
        }

        return new KeyHeat(map, connection.first.market(), shards, firstMinute, minuteCount, problems);
    }

    /** Returns the markets that have handed over a range within the minutes, and were not asked because they hold none now. */
    private List<String> missingPredecessors()
    {
        return shards.values().stream().map(ShardHeat::holdings).filter(Objects::nonNull)
            .flatMap((holdings) -> holdings.values().stream())
            .filter((holding) -> KeyHeat.minuteOf(holding.since()) >= firstMinute)
            .map((holding) -> connection.router.marketOf(holding.predecessor()))
            .filter((market) -> !shards.containsKey(market)).distinct().toList();
    }

    private void survey(final List<ShardConnection> targets, final boolean isSharded)
    {
        final long startNs = connection.nanoTime();
        connection.requestStatus(targets);
        connection.await((nowNs) -> targets.stream().allMatch((shard) ->
            (null != shard.replicas.selected() && nowNs - startNs >= STATUS_TIMEOUT_NS) ||
            shard.replicas.connections().stream().noneMatch(StoreReplicaConnection::isStatusPending)), timeoutNs);
        final List<Requests> requests = targets.stream().map((shard) -> request(shard, isSharded)).toList();
        try
        {
            connection.await((nowNs) -> requests.stream().flatMap(Requests::all).allMatch(Inspection::isDone), timeoutNs);
        }
        finally
        {
            requests.stream().flatMap(Requests::all).forEach(Inspection::cancel);
        }

        requests.forEach((each) -> shards.put(each.shard.market(), collect(each)));
    }

    private Requests request(final ShardConnection shard, final boolean isSharded)
    {
        final byte[] from = ByteBuffer.allocate(Long.BYTES).putLong(HeatSeries.firstIdIn(firstMinute)).array();
        final Map<String, Inspection> samples = new LinkedHashMap<>();
        shard.replicas.connections().stream()
            .filter((replica) -> replica.isAlive(connection.nanoTime()) && replica.status().isReady() && replica.hasInfo())
            .sorted(Comparator.comparing((StoreReplicaConnection replica) -> !replica.status().isOwner())
                .thenComparingLong((replica) -> -replica.status().epoch()))
            .forEachOrdered((replica) -> samples.computeIfAbsent(replica.status().node(),
                (node) -> new Inspection(shard, ReadSubject.HEAT, ReadMode.APPLIED, from, Integer.MAX_VALUE).at(replica)));

        return new Requests(
            shard, samples, isSharded && !samples.isEmpty() ? new Inspection(shard, ReadSubject.RANGES, ReadMode.APPLIED) : null);
    }

    private ShardHeat collect(final Requests requests)
    {
        final String market = requests.shard.market();
        final List<Map<Long, HeatSummary>> replicas = new ArrayList<>();
        final List<String> silent = new ArrayList<>(new ReplicaSurvey(connection, requests.shard).nodeNames());
        requests.samples.forEach((node, samples) ->
        {
            if (samples.isDone())
            {
                silent.remove(node);
                replicas.add(decode(samples.items()));
            }

            if (samples.isDone() && samples.items().isEmpty())
            {
                problems.add("the replica of shard '" + market + "' at node '" + node + "' has no samples of these minutes: " +
                    "belay.kv." + connection.store() + ".heat is false there, or its clock is behind");
            }
        });
        final boolean hasMissing = !silent.isEmpty() && replicas.size() < REPLICAS_MAX;
        if (replicas.isEmpty())
        {
            problems.add("the load of shard '" + market + "' is unknown, because no replica has reported it: check " +
                "'belay kv status'");
        }
        else if (hasMissing)
        {
            problems.add("the reads of shard '" + market + "' may be incomplete, because no ready replica responds at " +
                silent.stream().map((node) -> "node '" + node + "'").collect(Collectors.joining(" or ")));
        }

        final RangeTable table =
            null != requests.table && requests.table.isDone() ? RangeTable.decode(requests.table.record()) : null;

        return new ShardHeat(replicas, hasMissing, null == table ? null : table.holdings());
    }

    /** Leaves out malformed items, whose minutes then count as unknown. */
    private static Map<Long, HeatSummary> decode(final List<Item> items)
    {
        final Map<Long, HeatSummary> summaries = new HashMap<>();
        for (final Item item : items)
        {
            final HeatSummary summary = HeatSummary.decode(item.value());
            if (null != summary && Long.BYTES == item.key().length)
            {
                summaries.put(ByteBuffer.wrap(item.key()).getLong(), summary);
            }
        }

        return summaries;
    }
}
