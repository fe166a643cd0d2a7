package io.belay.bench.result;

import java.util.List;

import static io.belay.bench.result.Bounds.atMost;
import static io.belay.bench.result.Results.NOT_MEASURED;

/**
 * The table of goals for a market that comes to another owner.
 */
public final class ChangeGoals
{
    /** Name of the figures of a planned change: the time between the acknowledgements of the two owners. */
    public static final String HAND_OVER = "hand-over";
    /** Name of the figures of a promotion, before W: the time from the command to the first acknowledgement. */
    public static final String PROMOTION = "promotion.w";
    /** Name of the figures of a change that nobody commands: the time between the acknowledgements of the two owners. */
    public static final String FAILOVER = "failover";
    /** Name of the figures of a node that is stopped and started again: the longest pause between two terms. */
    public static final String RESTART = "restart";
    /** Name of the figure that counts acknowledged appends which a disk lacks after failovers. */
    public static final String LOST = "failover.lost";
    /** Name of the figure that counts appends which stand on a disk twice after failovers. */
    public static final String DOUBLED = "failover.doubled";
    /** Name of the figure that counts failovers from an owner that was alive and in time. */
    public static final String FALSE_FAILOVERS = "failover.false";
    /** Name of the figures of Aeron Cluster: the time between the answers of two leaders. */
    public static final String CLUSTER = Goals.CLUSTER_PREFIX + "failover";
    /** End of the name of a figure that is a median. */
    public static final String P50 = ".p50";
    /** End of the name of a figure that is a 99th percentile. */
    public static final String P99 = ".p99";
    /** End of the name of a figure that is the largest value. */
    public static final String MAX = ".max";

    private ChangeGoals()
    {
    }

    /** Returns every row, in the order of the table. The times of the figures are in milliseconds. */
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
                "ms", atMost(50, 20), results.figure(RESTART + P99), "not measured: --restarts asks for it"),
            results.none("appends acknowledged and then missing on a disk", "appends", LOST, NOT_MEASURED),
            results.none("appends that stand on a disk twice", "appends", DOUBLED, NOT_MEASURED),
            results.none("failovers that nobody caused, under full load and short pauses of the owner",
                "failovers", FALSE_FAILOVERS, "not measured: --pressure asks for it"));
    }
}
