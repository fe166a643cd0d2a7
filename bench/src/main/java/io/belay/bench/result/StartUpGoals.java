package io.belay.bench.result;

import java.util.List;
import java.util.stream.Stream;

import static io.belay.bench.result.Bounds.atMost;

/** The goals for the time that short commands take, relative to 0.3.0. */
public final class StartUpGoals
{
    private StartUpGoals()
    {
    }

    /** Returns the name of the figure for one command of one build. */
    public static String figure(final String system, final String command)
    {
        return system + "." + command + ".time";
    }

    /** Returns all rows in display order. */
    public static List<Goal> rows(final Results results)
    {
        return Stream.of("status", "append").map((command) -> results.ratio("time of '" + command + "' against the baseline",
            atMost(0.75, 0.4), figure(Goals.BELAY, command), figure(Goals.BASELINE, command))).toList();
    }
}
