package io.belay.bench.result;

import java.util.List;

import static io.belay.bench.result.Bounds.atLeast;
import static io.belay.bench.result.Bounds.atMost;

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

    private RecoveryGoals()
    {
    }

    /** Returns every row, in the order of the table. */
    public static List<Goal> rows(final Results results)
    {
        return List.of(
            results.ratio("catch-up beside live appends, frames/s, against a replay of the same files over Aeron's UDP",
                atLeast(0.5, 1), CATCH_UP, REPLAY_AERON),
            results.ratio("the same against a replay that only reads and checks them", atLeast(0.5, 1), CATCH_UP, REPLAY),
            results.ratio("p99 of live appends beside a catch-up, against without", atMost(2, 1.2),
                results.latencyRatio(BUSY, CALM, Measurement::p99Ns)),
            results.goal("restart of an owner after a kill, until its market is live on two disks", "s", atMost(3, 2), RESTART));
    }
}
