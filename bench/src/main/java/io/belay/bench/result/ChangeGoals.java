package io.belay.bench.result;

import java.util.List;

import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Goals.Bounds;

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

    private static final String NOT_MEASURED = "not measured";
    private static final Bounds NONE = new Bounds(0, 0, true);

    private final List<Figure> figures;

    /**
     * @param figures of the run; times are in milliseconds.
     */
    public ChangeGoals(final List<Figure> figures)
    {
        this.figures = List.copyOf(figures);
    }

    /**
     * @return every row, in the order of the table.
     */
    public List<Goal> rows()
    {
        return List.of(
            Goals.goal("hand-over: between the acknowledgements of the two owners, p99",
                "ms", new Bounds(20, 10, true), figure(HAND_OVER + P99), NOT_MEASURED),
            Goals.goal("promotion after a kill: from the command to the first acknowledgement with W=1, p50",
                "ms", new Bounds(250, 150, true), figure(PROMOTION + 1 + P50), NOT_MEASURED),
            Goals.goal("failover after a kill: between the acknowledgements of the two owners, p50",
                "ms", new Bounds(1000, 500, true), figure(FAILOVER + P50), NOT_MEASURED),
            Goals.goal("failover after a kill: between the acknowledgements of the two owners, longest",
                "ms", new Bounds(2000, 1000, true), figure(FAILOVER + MAX), NOT_MEASURED),
            Goals.goal("failover after a kill, p50, against Aeron Cluster with 3 members",
                "x", new Bounds(0.5, 0.3, true), figure(FAILOVER + P50).dividedBy(figure(CLUSTER + P50)),
                figure(FAILOVER + P50).isEmpty() ? NOT_MEASURED : "Aeron Cluster was not measured"),
            Goals.goal("rolling restart: longest pause between the acknowledgements of two terms, p99",
                "ms", new Bounds(50, 20, true), figure(RESTART + P99), "not measured: --restarts asks for it"),
            Goals.goal("appends acknowledged and then missing on a disk", "appends", NONE, figure(LOST), NOT_MEASURED),
            Goals.goal("appends that stand on a disk twice", "appends", NONE, figure(DOUBLED), NOT_MEASURED),
            Goals.goal("failovers that nobody caused, under full load and short pauses of the owner",
                "failovers", NONE, figure(FALSE_FAILOVERS), "not measured: --pressure asks for it"));
    }

    private PerRound figure(final String name)
    {
        return PerRound.largest(figures, name::equals);
    }
}
