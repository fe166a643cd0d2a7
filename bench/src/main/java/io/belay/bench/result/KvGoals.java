package io.belay.bench.result;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import static io.belay.bench.result.Bounds.atLeast;
import static io.belay.bench.result.Bounds.atMost;

/**
 * The goals for the key-value store. Most rows are the ratio of two metrics of the same round. A metric's name consists of the
 * part and a suffix for the side, as in {@code put.belay}.
 */
public final class KvGoals
{
    /** Suffix for Belay's key-value store. */
    public static final String BELAY = ".belay";
    /** Suffix for the equivalent operation without the store. */
    public static final String FLOOR = ".floor";
    /** Suffix for the build in {@code --baseline}. */
    public static final String OTHER_BUILD = ".baseline";
    /** Suffix for etcd, followed by the number of members. */
    public static final String ETCD = ".etcd-";
    /** Suffix for the store with more versions, shards or nodes, or the file with more rows. */
    public static final String LARGE = ".large";
    /** Suffix for the smaller store or file. */
    public static final String SMALL = ".small";
    /** The sizes of the etcd clusters. */
    public static final List<Integer> MEMBERS = List.of(1, 3);
    /** The size of the etcd cluster in the parts that have only one. */
    public static final List<Integer> ONE_MEMBER = List.of(1);
    /** The p50 of a possibly stale get. */
    public static final String STALE_GET = "get.applied";
    /** The p50 of a put, measured in the same rounds as the transactions. */
    public static final String ONE_PUT = "txn.put";
    /** The rate of the puts with which adds are compared. */
    public static final String SEPARATE_PUTS = "add.puts";
    /** The failover pause with read leases. */
    public static final String LEASES_ON = "failover.leases-on";
    /** The failover pause without read leases. */
    public static final String LEASES_OFF = "failover.leases-off";
    /** The time per row of an import, followed by {@link #LARGE} or {@link #SMALL}. */
    public static final String IMPORT_ROW = "import.row";
    /** The heap of an import, followed by {@link #LARGE} or {@link #SMALL}. */
    public static final String IMPORT_HEAP = "import.heap";
    /** The number of puts of the steady load that were refused or failed. */
    public static final String STEADY_REFUSED = "steady.refused";
    /** The rate that the steady load has achieved. */
    public static final String STEADY_ACHIEVED = "steady.rate";
    /** The puts per second of the steady load. */
    public static final int STEADY_RATE = 10_000;
    /** The number of clients that add to one key. */
    public static final int ADD_CLIENTS = 16;
    /** The number of shards whose latency is compared with that of one. */
    public static final int SHARD_COUNT = 8;
    /** The p50 of a put and of a get in that comparison, followed by {@link #LARGE} or {@link #SMALL}. */
    public static final String SHARDS_PUT = "shards.put";
    public static final String SHARDS_GET = "shards.get";
    /** The p50 of a put, measured in the same rounds as the transactions over two shards. */
    public static final String CROSS_PUT = "cross.put";
    /** The longest put in a range while it moves. */
    public static final String MOVE_PAUSE = "move.pause";
    /** The rate of puts outside that range during the move, and before it. */
    public static final String MOVE_RATE = "move.rate";
    public static final String MOVE_RATE_BEFORE = "move.rate.before";
    /** The keys per second of the fastest move, in this build and in the baseline. */
    public static final String FAST_MOVE = "fast-move";
    public static final String BASELINE_MOVE = "fast-move.baseline";
    /** The journal bytes and the CPU time of one node per put, followed by {@link #LARGE} or {@link #SMALL}. */
    public static final String PAIRS_BYTES = "pairs.bytes";
    public static final String PAIRS_CPU = "pairs.cpu";
    /** The ratio between the numbers of shards whose cost to a client is compared. */
    public static final int ROUTING_FACTOR = 16;
    /** The heap of a client and its CPU time per get, followed by {@link #LARGE} or {@link #SMALL}. */
    public static final String ROUTING_HEAP = "routing.heap";
    public static final String ROUTING_CPU = "routing.cpu";

    /** The calls that are compared with another build. All but the last block. */
    public enum Call
    {
        PUT("put, p50"),
        GET("linearizable get, p50"),
        TRANSACTION("transaction with one get and two puts, p50"),
        READING_TRANSACTION("transaction with two gets, p50"),
        SUBMIT("puts/s, 64 in flight");

        private final String label;

        Call(final String label)
        {
            this.label = label;
        }

        public String label()
        {
            return label;
        }

        /** Returns the name of the metric, without the suffix for the build. */
        public String metric()
        {
            return "baseline." + name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private KvGoals()
    {
    }

    public static List<Goal> put(final Results results)
    {
        return againstFloor(results, "one put, p50, against a plain append", atMost(1.4, 1.15), "put");
    }

    public static List<Goal> rate(final Results results)
    {
        final String name = "puts/s, 64 in flight";

        return List.of(
            againstEtcd(results, name, atLeast(6, 15), "rate", 1),
            againstEtcd(results, name, atLeast(5, 15), "rate", 3));
    }

    public static List<Goal> txn(final Results results)
    {
        final String name = "transaction with two puts, p50";

        return List.of(
            againstEtcd(results, name, atMost(0.3, 0.1), "txn", 1),
            againstEtcd(results, name, atMost(0.3, 0.1), "txn", 3),
            results.ratio("transaction with one get and two puts, p50, against one put", atMost(1.4, 1.15),
                "txn" + BELAY, ONE_PUT));
    }

    public static List<Goal> get(final Results results)
    {
        final String name = "linearizable get, p50";

        return List.of(
            results.ratio(name + ", against a possibly stale get", atMost(1.3, 1.1), "get" + BELAY, STALE_GET),
            againstEtcd(results, name, atMost(0.25, 0.1), "get", 1));
    }

    public static List<Goal> add(final Results results)
    {
        return List.of(results.ratio("adds/s on one key from " + ADD_CLIENTS + " clients, against their puts on separate keys",
            atLeast(0.8, 1), "add" + BELAY, SEPARATE_PUTS));
    }

    public static List<Goal> watch(final Results results)
    {
        return List.of(againstEtcd(results, "put to watch event, p50", atMost(0.6, 0.3), "watch", 1));
    }

    public static List<Goal> failover(final Results results)
    {
        return List.of(results.ratio("failover pause, read leases on against off", atMost(1.1, 1), LEASES_ON, LEASES_OFF));
    }

    /** Returns the rows for a file with the given number of rows. */
    public static List<Goal> imports(final Results results, final long rows)
    {
        final String against = String.format(Locale.ROOT, ", import of %,d rows against a tenth", rows);

        return List.of(
            results.ratio("time per row" + against, atMost(2, 1.2), IMPORT_ROW + LARGE, IMPORT_ROW + SMALL),
            results.ratio("heap" + against, atMost(1.2, 1), IMPORT_HEAP + LARGE, IMPORT_HEAP + SMALL));
    }

    /** Returns the rows for the steady load. The rate is a goal too, because a store could avoid refusals by being slow. */
    public static List<Goal> steady(final Results results, final long seconds, final int keys)
    {
        final String load = String.format(Locale.ROOT, " in %,d s at %,d puts/s over %,d keys", seconds, STEADY_RATE, keys);

        return List.of(
            results.none("refused or failed puts" + load, "puts", STEADY_REFUSED, Results.NOT_MEASURED),
            results.goal("achieved rate" + load, "/s", atLeast(0.99 * STEADY_RATE, 0.999 * STEADY_RATE), STEADY_ACHIEVED));
    }

    public static List<Goal> scan(final Results results)
    {
        return againstFloor(results, "keys/s of a scan of the present, against a raw LMDB cursor", atLeast(0.7, 0.9), "scan");
    }

    /** Returns the rows for a store with the given number of versions. */
    public static List<Goal> size(final Results results, final long versions)
    {
        final String against = String.format(Locale.ROOT, ", %,d versions against a tenth", versions);
        final Bounds bounds = atMost(2, 1.3);

        return List.of(
            results.ratio("time per put" + against, bounds, "size.put" + LARGE, "size.put" + SMALL),
            results.ratio("time per get" + against, bounds, "size.get" + LARGE, "size.get" + SMALL),
            results.ratio("anonymous memory" + against, bounds, "size.own" + LARGE, "size.own" + SMALL));
    }

    public static List<Goal> idle(final Results results)
    {
        return againstFloor(results, "p50 of plain appends, idle store beside them against none", atMost(1.05, 1), "idle");
    }

    public static List<Goal> shards(final Results results)
    {
        final String against = ", p50, " + SHARD_COUNT + " shards against one";

        return List.of(
            results.ratio("put" + against, atMost(1.15, 1), SHARDS_PUT + LARGE, SHARDS_PUT + SMALL),
            results.ratio("linearizable get" + against, atMost(1.15, 1), SHARDS_GET + LARGE, SHARDS_GET + SMALL));
    }

    public static List<Goal> baseline(final Results results)
    {
        return Stream.of(Call.values()).map((call) -> results.ratio(call.label() + ", against the baseline",
            Call.SUBMIT == call ? atLeast(1, 1.5) : atMost(1, 0.67), call.metric() + BELAY, call.metric() + OTHER_BUILD))
            .toList();
    }

    public static List<Goal> cross(final Results results)
    {
        return List.of(
            results.ratio("transaction over two shards, p50, against one put", atMost(3, 2.2), "cross" + BELAY, CROSS_PUT));
    }

    /** Returns the rows for a move of the given number of keys. */
    public static List<Goal> move(final Results results, final int keys)
    {
        final String during = String.format(Locale.ROOT, " while %,d keys move", keys);

        return List.of(
            results.goal("longest pause of writes to the range" + during, "ms", atMost(200, 20), MOVE_PAUSE),
            results.ratio("puts/s elsewhere" + during + ", against before", atLeast(0.6, 0.9), MOVE_RATE, MOVE_RATE_BEFORE));
    }

    public static List<Goal> fastMove(final Results results)
    {
        return List.of(SpeedUps.defaultsGoal(results, "fastest move, keys/s, against the baseline", atLeast(2, 5),
            results.figure(FAST_MOVE).dividedBy(results.figure(BASELINE_MOVE)), Results.NOT_MEASURED));
    }

    public static List<Goal> pairs(final Results results)
    {
        final String against = " per put at one node, two pairs against one";

        return List.of(
            results.ratio("journal bytes" + against, atMost(0.6, 0.5), PAIRS_BYTES + LARGE, PAIRS_BYTES + SMALL),
            results.ratio("CPU time" + against, atMost(0.6, 0.5), PAIRS_CPU + LARGE, PAIRS_CPU + SMALL));
    }

    public static List<Goal> sampler(final Results results)
    {
        return againstFloor(results, "linearizable get, p50, with the sampler against without", atMost(1.03, 1.01), "sampler");
    }

    /** Returns the rows for a store with the given number of shards. The target is linear growth, and there is no other aim. */
    public static List<Goal> routing(final Results results, final int shards)
    {
        final String against = ", " + shards + " shards against " + shards / ROUTING_FACTOR;
        final Bounds linear = atMost(ROUTING_FACTOR, ROUTING_FACTOR);

        return List.of(
            results.ratio("heap of a client" + against, linear, ROUTING_HEAP + LARGE, ROUTING_HEAP + SMALL),
            results.ratio("CPU time of a client per get" + against, linear, ROUTING_CPU + LARGE, ROUTING_CPU + SMALL));
    }

    /** Returns the display name of an etcd cluster. */
    public static String etcd(final int members)
    {
        return "etcd with " + members + (1 == members ? " member" : " members");
    }

    private static Goal againstEtcd(
        final Results results, final String name, final Bounds bounds, final String part, final int members)
    {
        return results.ratio(name + ", against " + etcd(members), bounds, part + BELAY, part + ETCD + members);
    }

    private static List<Goal> againstFloor(final Results results, final String name, final Bounds bounds, final String part)
    {
        return List.of(results.ratio(name, bounds, part + BELAY, part + FLOOR));
    }
}
