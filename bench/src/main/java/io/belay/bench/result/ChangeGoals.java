package io.belay.bench.result;

import java.util.List;

import static io.belay.bench.result.Bounds.atMost;
import static io.belay.bench.result.Results.NOT_MEASURED;

/**
 * The goals for changes of a market's owner.
 */
public final class ChangeGoals
{
    /** Metric name: the gap between the old and the new owner's acknowledgements in a planned hand-over. */
    public static final String HAND_OVER = "hand-over";
    /** Metric name prefix, followed by W: the time from a promote command to the first acknowledgement. */
    public static final String PROMOTION = "promotion.w";
    /** Metric name: the gap between the old and the new owner's acknowledgements in an automatic failover. */
    public static final String FAILOVER = "failover";
    /** Metric name: the longest pause between two terms while a node is restarted. */
    public static final String RESTART = "restart";
    /** Metric name: the number of acknowledged appends missing from a replica after failovers. */
    public static final String LOST = "failover.lost";
    /** Metric name: the number of appends duplicated in a replica after failovers. */
    public static final String DOUBLED = "failover.doubled";
    /** Metric name: the number of failovers away from an owner that was alive and responsive. */
    public static final String FALSE_FAILOVERS = "failover.false";
    /** Metric name: the gap between the old and the new leader's responses in Aeron Cluster. */
    public static final String CLUSTER = Goals.CLUSTER_PREFIX + "failover";
    /** Metric name suffix for the median. */
    public static final String P50 = ".p50";
    /** Metric name suffix for the 99th percentile. */
    public static final String P99 = ".p99";
    /** Metric name suffix for the maximum. */
    public static final String MAX = ".max";

    private ChangeGoals()
    {
    }

    /** Returns all rows in display order. Times are in milliseconds. */
    public static List<Goal> rows(final Results results)
    {
        final PerRound failovers = results.figure(FAILOVER + P50);

        return List.of(
            results.goal("hand-over: between the acknowledgements of the two owners, p99", "ms", atMost(20, 10), HAND_OVER + P99),
            results.goal("promotion after a kill: from the command to the first acknowledgement with W=1, p50",
                "ms", atMost(250, 150), PROMOTION + 1 + P50),
            results.goal("failover after a kill: between the acknowledgements of the two owners, p50",
                "ms", atMost(1000, 500), FAILOVER + P50),
            results.goal("failover after a kill: between the acknowledgements of the two owners, longest",
                "ms", atMost(2000, 1000), FAILOVER + MAX),
            results.goal("failover after a kill, p50, against Aeron Cluster with 3 members",
                "x", atMost(0.5, 0.3), failovers.dividedBy(results.figure(CLUSTER + P50)),
                failovers.isEmpty() ? NOT_MEASURED : "Aeron Cluster was not measured"),
            results.goal("rolling restart: longest pause between the acknowledgements of two terms, p99",
                "ms", atMost(50, 20), results.figure(RESTART + P99), "not measured: use --restarts"),
            results.none("appends acknowledged and then missing on a disk", "appends", LOST, NOT_MEASURED),
            results.none("appends that stand on a disk twice", "appends", DOUBLED, NOT_MEASURED),
            results.none("failovers that nobody caused, under full load and short pauses of the owner",
                "failovers", FALSE_FAILOVERS, "not measured: use --pressure"));
    }
}
