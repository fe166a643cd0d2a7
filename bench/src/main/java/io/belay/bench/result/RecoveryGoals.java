package io.belay.bench.result;

import java.util.ArrayList;
import java.util.List;

import static io.belay.bench.result.Bounds.atLeast;
import static io.belay.bench.result.Bounds.atMost;

/**
 * The goals for restarting nodes and for catching up a standby.
 */
public final class RecoveryGoals
{
    /** System name: Belay running degraded (W=1) while its standby is down. */
    public static final String DEGRADED = "belay-alone";
    /** System name: Belay while its standby is catching up. */
    public static final String CATCHING_UP = "belay-catch-up";
    /** Metric name: frames per second of the standby's catch-up. */
    public static final String CATCH_UP = "catch-up.rate";
    /** Like {@link #CATCHING_UP} and {@link #CATCH_UP}, for stored batches, in this build and in the baseline. */
    public static final String BATCH_CATCHING_UP = "belay-batch-catch-up";
    public static final String BATCH_CATCH_UP = "catch-up.rate.batches";
    public static final String BASELINE_CATCHING_UP = "baseline-catch-up";
    public static final String BASELINE_CATCH_UP = "catch-up.rate.baseline";
    /** Metric name: frames per second of a replay that only reads and validates. */
    public static final String REPLAY = "replay.rate";
    /** Metric name: frames per second of a replay to an Aeron channel. */
    public static final String REPLAY_AERON = "replay-aeron.rate";
    /** Metric name: the duration of a restart, in seconds. */
    public static final String RESTART = "restart";

    private RecoveryGoals()
    {
    }

    /** Returns the rows of a run with a baseline, of one without, or of both if they were merged. */
    public static List<Goal> rows(final Results results)
    {
        final List<Goal> rows = new ArrayList<>();
        if (!results.figure(BASELINE_CATCH_UP).isEmpty())
        {
            rows.add(SpeedUps.defaultsGoal(results, "catch-up of batches beside live appends, frames/s, against the baseline",
                atLeast(1.5, 3), results.figure(BATCH_CATCH_UP).dividedBy(results.figure(BASELINE_CATCH_UP)),
                Results.NOT_MEASURED));
            rows.add(results.ratio("p99 of live appends beside that catch-up, against the baseline", atMost(1.5, 1),
                results.latencyRatio(BATCH_CATCHING_UP, BASELINE_CATCHING_UP, Measurement::p99Ns)));
        }

        if (rows.isEmpty() || !results.figure(REPLAY).isEmpty())
        {
            rows.addAll(rowsWithoutBaseline(results));
        }

        return rows;
    }

    private static List<Goal> rowsWithoutBaseline(final Results results)
    {
        return List.of(
            results.ratio("p99 of live appends beside a catch-up, against without", atMost(2, 1.2),
                results.latencyRatio(CATCHING_UP, DEGRADED, Measurement::p99Ns)),
            results.goal("restart of an owner after a kill, until its market is live on two disks", "s", atMost(3, 2), RESTART));
    }
}
