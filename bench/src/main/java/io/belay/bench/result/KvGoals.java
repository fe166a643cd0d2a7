package io.belay.bench.result;

import java.util.List;
import java.util.Locale;

import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Goals.Bounds;

/**
 * The table of goals for the key-value store. Each row divides two figures of the same round. A figure is named by its part and
 * its side, as in {@code put.belay}.
 */
public final class KvGoals
{
    /** Side: the store. */
    public static final String BELAY = ".belay";
    /** Side: the same without the store. */
    public static final String FLOOR = ".floor";
    /** Side: etcd; the number of its members follows. */
    public static final String ETCD = ".etcd-";
    /** Side: the store with ten times the versions. */
    public static final String LARGE = ".large";
    /** Side: the store that it is compared with. */
    public static final String SMALL = ".small";
    /** Of each cluster of etcd. */
    public static final List<Integer> MEMBERS = List.of(1, 3);

    private KvGoals()
    {
    }

    public static List<Goal> put(final List<Figure> all)
    {
        return List.of(row("one put, p50, against a plain append", new Bounds(1.4, 1.15, true), all, "put", FLOOR));
    }

    public static List<Goal> rate(final List<Figure> all)
    {
        return againstEtcd("puts/s, 64 in flight", new Bounds(5, 15, false), all, "rate");
    }

    public static List<Goal> txn(final List<Figure> all)
    {
        return againstEtcd("transaction with two puts, p50", new Bounds(0.3, 0.1, true), all, "txn");
    }

    public static List<Goal> scan(final List<Figure> all)
    {
        return List.of(row("keys/s of a scan of the present, against a raw LMDB cursor", new Bounds(0.7, 0.9, false), all,
            "scan", FLOOR));
    }

    /** The rows of a store of so many versions. */
    public static List<Goal> size(final List<Figure> all, final long versions)
    {
        final String against = String.format(Locale.ROOT, ", %,d versions against a tenth", versions);
        final Bounds bounds = new Bounds(2, 1.3, true);

        return List.of(
            ratio("time per put" + against, bounds, all, "size.put" + LARGE, "size.put" + SMALL),
            ratio("time per get" + against, bounds, all, "size.get" + LARGE, "size.get" + SMALL),
            ratio("anonymous memory" + against, bounds, all, "size.own" + LARGE, "size.own" + SMALL));
    }

    public static List<Goal> idle(final List<Figure> all)
    {
        return List.of(row("p50 of plain appends, idle store beside them against none", new Bounds(1.05, 1, true), all,
            "idle", FLOOR));
    }

    /** For people. */
    public static String etcd(final int members)
    {
        return "etcd with " + members + (1 == members ? " member" : " members");
    }

    private static List<Goal> againstEtcd(final String name, final Bounds bounds, final List<Figure> all, final String part)
    {
        return MEMBERS.stream().map((count) -> row(name + ", against " + etcd(count), bounds, all, part, ETCD + count)).toList();
    }

    private static Goal row(final String name, final Bounds bounds, final List<Figure> all, final String part, final String base)
    {
        return ratio(name, bounds, all, part + BELAY, part + base);
    }

    private static Goal ratio(final String name, final Bounds bounds, final List<Figure> all, final String of, final String base)
    {
        return Goals.goal(name, "x", bounds, PerRound.largest(all, of::equals).dividedBy(PerRound.largest(all, base::equals)),
            "not measured");
    }
}
