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
    /** System name: a pair whose scrubbers are working. */
    public static final String SCRUBBING = "belay-scrubbing";
    /** System name: the same pair while they are paused. */
    public static final String NOT_SCRUBBING = "belay-not-scrubbing";
    /** Metric name: the seconds from the detection of damage to its repair. */
    public static final String REPAIR = "repair";
    /** Suffix of a metric name: 1 if the market's epoch changed during a part, otherwise 0. */
    public static final String NEW_EPOCH = ".new-epoch";
    /** Metric name: the bytes that the owner sent per byte of a catch-up. */
    public static final String CATCH_UP_BYTES = "catch-up.bytes";
    /** Metric name: the megabits of entries that a catch-up copied per second. */
    public static final String CATCH_UP_RATE = "catch-up.megabits";

    private FaultGoals()
    {
    }

    public static List<Goal> loss(final Results results)
    {
        return List.of(
            worst(results, "longest pause at 1 % loss, 20,000 appends/s", "ms", atMost(250, 20), WITH_LOSS + ".pause"),
            results.goal("rate reached at 1 % loss", "/s", Bounds.atLeast(19_800, 19_950),
                results.loop(WITH_LOSS, false, Measurement::rate), Results.NOT_MEASURED),
            slowestAppend(results, WITH_LOSS, "1 % loss"),
            results.goal("p99 of single appends at 1 % loss", "ms", atMost(10, 2),
                results.loop(WITH_LOSS, true, (each) -> each.p99Ns() / 1e6), Results.NOT_MEASURED));
    }

    public static List<Goal> endurance(final Results results, final String part, final String condition)
    {
        return List.of(
            slowestAppend(results, Goals.BELAY + "-" + part, condition),
            results.none("failovers at " + condition, "", part + NEW_EPOCH, Results.NOT_MEASURED));
    }

    public static List<Goal> catchUp(final Results results)
    {
        return List.of(
            results.goal("bytes sent per byte of catch-up at 200 Mbit/s", "x", atMost(1.2, 1.05), CATCH_UP_BYTES),
            results.goal("rate of that catch-up", "Mbit/s", Bounds.atLeast(100, 170), CATCH_UP_RATE));
    }

    public static List<Goal> slowStandby(final Results results)
    {
        return List.of(results.ratio("p99 at W=1 beside a slow standby, against a dead one", atMost(3, 1),
            results.latencyRatio(SLOW_STANDBY, DEAD_STANDBY, Measurement::p99Ns)));
    }

    public static List<Goal> scrub(final Results results)
    {
        return List.of(results.ratio("p99 while scrubbing, against none", atMost(1.25, 1.05),
            results.latencyRatio(SCRUBBING, NOT_SCRUBBING, Measurement::p99Ns)));
    }

    public static List<Goal> repair(final Results results)
    {
        return List.of(
            worst(results, "damage on both nodes: from detection to repair", "s", atMost(10, 1), REPAIR),
            results.none("markets that left W=2 during repairs", "", REPAIR + NEW_EPOCH, Results.NOT_MEASURED));
    }

    /**
     * The benchmark's client waits longer than a default client, whose appends fail after 2 s. Latency is measured from the
     * scheduled send time, so a load that falls 2 s behind its schedule also misses this goal.
     */
    private static Goal slowestAppend(final Results results, final String system, final String condition)
    {
        return results.goal("slowest append at " + condition, "ms", atMost(2000, 250),
            results.loop(system, false, (each) -> each.maxNs() / 1e6).largestOnly(), Results.NOT_MEASURED);
    }

    /** Returns a row with the value of the worst round instead of the median. */
    private static Goal worst(
        final Results results, final String name, final String unit, final Bounds bounds, final String figure)
    {
        return results.goal(name, unit, bounds, results.figure(figure).largestOnly(), Results.NOT_MEASURED);
    }
}
