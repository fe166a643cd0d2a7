package io.belay.bench.result;

import java.util.List;
import java.util.Locale;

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
    /** Suffix for etcd, followed by the number of members. */
    public static final String ETCD = ".etcd-";
    /** Suffix for the store with ten times as many versions, or the file with ten times as many rows. */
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
