package io.belay.bench.result;

import java.util.List;
import java.util.Locale;

import static io.belay.bench.result.Bounds.atMost;

/** The goals of {@code bench markets}. */
public final class MarketGoals
{
    /** Metric names: the milliseconds from a creation until each of its markets has acknowledged an append at W=2. */
    public static final String SINGLE = "create.single";
    public static final String SLOWEST = "create.single.slowest";
    public static final String BATCH = "create.batch";
    /** Metric name: 1 if the other market changed its epoch in any round. */
    public static final String NEW_EPOCH = "create.new-epoch";
    /** System names for the latency of the other market. */
    public static final String NO_CREATIONS = "belay-no-creations";
    public static final String DURING_SINGLES = "belay-single-creations";
    public static final String DURING_BATCH = "belay-1000-creations";
    /** Prefixes of metric names: the owner that has created and deleted markets, and the one that has not. */
    public static final String USED = "used";
    public static final String FRESH = "fresh";
    /** Their suffixes for the start time. */
    public static final String READY = ".start.ready";
    public static final String LIVE = ".start.live";
    /** Their suffixes for memory: when it was measured, followed by its kind. */
    public static final String RUNNING = ".running";
    public static final String RESTARTED = ".restarted";
    public static final String RESIDENT = ".resident";
    public static final String HEAP = ".heap";

    private MarketGoals()
    {
    }

    public static List<Goal> create(final Results results)
    {
        final Bounds single = atMost(100, 10);
        final Bounds p99 = atMost(2, 1.1);

        return List.of(
            results.goal("creation to the first DURABLE at W=2, median", "ms", single, SINGLE),
            results.goal("slowest such creation", "ms", single, results.figure(SLOWEST).largestOnly(), Results.NOT_MEASURED),
            results.goal("1,000 creations at once, to the first DURABLE of each", "ms", atMost(5000, 500), BATCH),
            results.none("other markets with a new epoch", "", NEW_EPOCH, Results.NOT_MEASURED),
            results.ratio("another market's p99 in single creations, against none", p99,
                results.latencyRatio(DURING_SINGLES, NO_CREATIONS, Measurement::p99Ns)),
            results.ratio("another market's p99 in 1,000 at once, against none", p99,
                results.latencyRatio(DURING_BATCH, NO_CREATIONS, Measurement::p99Ns)));
    }

    public static List<Goal> churn(final Results results, final int count)
    {
        final String after = String.format(Locale.ROOT, " after %,d deletions", count);

        return List.of(
            againstFresh(results, "resident memory" + after, RUNNING + RESIDENT),
            againstFresh(results, "live heap" + after, RUNNING + HEAP),
            againstFresh(results, "resident memory" + after + " and a restart", RESTARTED + RESIDENT),
            againstFresh(results, "live heap" + after + " and a restart", RESTARTED + HEAP),
            againstFresh(results, "start until ready" + after, READY),
            againstFresh(results, "start until W=2" + after, LIVE));
    }

    private static Goal againstFresh(final Results results, final String name, final String suffix)
    {
        return results.ratio(name + ", against none", atMost(1.5, 1.05), USED + suffix, FRESH + suffix);
    }
}
