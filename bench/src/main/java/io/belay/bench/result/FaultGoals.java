package io.belay.bench.result;

import static io.belay.bench.result.Bounds.atMost;

import java.util.List;

/** The goals of {@code bench faults}. */
public final class FaultGoals
{
    /** System name: a pair whose link loses 1 % of the packets. */
    public static final String WITH_LOSS = "belay-loss";
    /** System name: an owner that has dropped a slow standby. */
    public static final String SLOW_STANDBY = "belay-slow-standby";
    /** System name: an owner whose standby is dead. */
    public static final String DEAD_STANDBY = "belay-dead-standby";
    /** Suffix of a metric name: 1 if the market's epoch changed during a part, otherwise 0. */
    public static final String NEW_EPOCH = ".new-epoch";
    /** Metric name: the bytes that the owner sent per byte of a catch-up. */
    public static final String CATCH_UP_BYTES = "catch-up.bytes";

    private FaultGoals()
    {
    }

    public static List<Goal> loss(final Results results)
    {
        return List.of(
            worst(results, "longest pause at 1 % loss, 20,000 appends/s", "ms", atMost(250, 20), WITH_LOSS + ".pause"),
            results.goal("p99 of single appends at 1 % loss", "ms", atMost(10, 2),
                results.loop(WITH_LOSS, true, (each) -> each.p99Ns() / 1e6), Results.NOT_MEASURED));
    }

    public static List<Goal> endurance(final Results results, final String part, final String condition)
    {
        return List.of(results.none("failovers at " + condition, "", part + NEW_EPOCH, Results.NOT_MEASURED));
    }

    public static List<Goal> catchUp(final Results results)
    {
        return List.of(results.goal("bytes sent per byte of catch-up at 200 Mbit/s", "x", atMost(1.2, 1.05), CATCH_UP_BYTES));
    }

    public static List<Goal> slowStandby(final Results results)
    {
        return List.of(results.ratio("p99 at W=1 beside a slow standby, against a dead one", atMost(3, 1),
            results.latencyRatio(SLOW_STANDBY, DEAD_STANDBY, Measurement::p99Ns)));
    }

    /** Returns a row with the value of the worst round instead of the median. */
    private static Goal worst(
        final Results results, final String name, final String unit, final Bounds bounds, final String figure)
    {
        return results.goal(name, unit, bounds, results.figure(figure).largestOnly(), Results.NOT_MEASURED);
    }
}
