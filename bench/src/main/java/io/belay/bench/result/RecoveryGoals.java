package io.belay.bench.result;

import java.util.List;

import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Goals.Bounds;

/**
 * The table of goals for nodes that come back.
 */
public final class RecoveryGoals
{
    /** Name of the system in its calm: the market is alone, its standby away. */
    public static final String CALM = "belay-alone";
    /** Name of the system while its standby is caught up. */
    public static final String BUSY = "belay-catch-up";
    /** Name of the figure that holds the frames caught up a second. */
    public static final String CATCH_UP = "catch-up.rate";
    /** Name of the figure that holds the frames replayed a second to nowhere. */
    public static final String REPLAY = "replay.rate";
    /** Name of the figure that holds the frames replayed a second to an Aeron channel. */
    public static final String REPLAY_AERON = "replay-aeron.rate";
    /** Name of the figure that holds the seconds of a restart. */
    public static final String RESTART = "restart";

    private final List<Measurement> measurements;
    private final List<Figure> figures;

    /**
     * @param measurements of live appends.
     * @param figures      of the run.
     */
    public RecoveryGoals(final List<Measurement> measurements, final List<Figure> figures)
    {
        this.measurements = List.copyOf(measurements);
        this.figures = List.copyOf(figures);
    }

    /**
     * @return every row, in the order of the table.
     */
    public List<Goal> rows()
    {
        return List.of(
            Goals.goal("catch-up beside live appends, frames/s, against a replay of the same files over Aeron's UDP",
                "x", new Bounds(0.5, 1, false), figure(CATCH_UP).dividedBy(figure(REPLAY_AERON)), "not measured"),
            Goals.goal("the same against a replay that only reads and checks them",
                "x", new Bounds(0.5, 1, false), figure(CATCH_UP).dividedBy(figure(REPLAY)), "not measured"),
            Goals.goal("p99 of live appends beside a catch-up, against without",
                "x", new Bounds(2, 1.2, true), tail(BUSY).dividedBy(tail(CALM)), "not measured"),
            Goals.goal("restart of an owner after a kill, until its market is live on two disks",
                "s", new Bounds(3, 2, true), figure(RESTART), "not measured"));
    }

    private PerRound figure(final String name)
    {
        return PerRound.largest(figures, name::equals);
    }

    private PerRound tail(final String system)
    {
        return PerRound.of(
            measurements.stream().filter((each) -> system.equals(each.system())).toList(), Measurement::p99Ns);
    }
}
