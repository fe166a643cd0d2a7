package io.belay.bench.result;

import java.util.List;
import java.util.Locale;

import static io.belay.bench.result.Bounds.atLeast;
import static io.belay.bench.result.Bounds.atMost;

/**
 * The goals for the key-value store. Each row is the ratio of two metrics of the same round. A metric's name consists of the part
 * and a suffix for the side, as in {@code put.belay}.
 */
public final class KvGoals
{
    /** Suffix for Belay's key-value store. */
    public static final String BELAY = ".belay";
    /** Suffix for the equivalent operation without the store. */
    public static final String FLOOR = ".floor";
    /** Suffix for etcd, followed by the number of members. */
    public static final String ETCD = ".etcd-";
    /** Suffix for the store with ten times as many versions. */
    public static final String LARGE = ".large";
    /** Suffix for the smaller store. */
    public static final String SMALL = ".small";
    /** The sizes of the etcd clusters. */
    public static final List<Integer> MEMBERS = List.of(1, 3);

    private KvGoals()
    {
    }

    public static List<Goal> put(final Results results)
    {
        return againstFloor(results, "one put, p50, against a plain append", atMost(1.4, 1.15), "put");
    }

    public static List<Goal> rate(final Results results)
    {
        return againstEtcd(results, "puts/s, 64 in flight", atLeast(5, 15), "rate");
    }

    public static List<Goal> txn(final Results results)
    {
        return againstEtcd(results, "transaction with two puts, p50", atMost(0.3, 0.1), "txn");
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

    private static List<Goal> againstEtcd(final Results results, final String name, final Bounds bounds, final String part)
    {
        return MEMBERS.stream()
            .map((count) -> results.ratio(name + ", against " + etcd(count), bounds, part + BELAY, part + ETCD + count)).toList();
    }

    private static List<Goal> againstFloor(final Results results, final String name, final Bounds bounds, final String part)
    {
        return List.of(results.ratio(name, bounds, part + BELAY, part + FLOOR));
    }
}
