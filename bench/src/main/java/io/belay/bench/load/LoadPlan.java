package io.belay.bench.load;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;

import org.agrona.SystemUtil;

/**
 * Describes one load: its arrival pattern, request size and duration.
 *
 * @param kind     closed or open loop.
 * @param inFlight the number of outstanding requests: constant in a closed loop, an upper bound in an open loop.
 * @param rate     average requests per second in an open loop; 0 in a closed loop or with an order file.
 * @param burst    the number of requests scheduled together; 1 for even spacing.
 * @param orders   the file that supplies the arrival times, or null.
 * @param speed    the replay speed of that file, as a multiple of real time.
 * @param bytes    the request length.
 * @param markets  the number of markets, over which requests are distributed round-robin.
 * @param warmupNs the duration of unmeasured load before the window.
 * @param windowNs the duration of the measurement window; 0 for a plan that only warms up.
 */
public record LoadPlan(
    Kind kind,
    int inFlight,
    double rate,
    int burst,
    String orders,
    double speed,
    int bytes,
    int markets,
    long warmupNs,
    long windowNs)
{
    /** The in-flight limit of an open loop, which exceeds the window of every system under test. */
    public static final int IN_FLIGHT_MAX = 1 << 16;
    /** The key in a run's settings that describes the warm-up. */
    public static final String WARM_UP = "warm-up";
    private static final double OPEN_WARMUP_RATE = 50_000;

    private static final double NS_PER_SECOND = 1e9;

    /** The arrival pattern of requests. */
    public enum Kind
    {
        /** The next request is sent when a response arrives. */
        CLOSED,
        /** Requests follow a schedule, regardless of responses. */
        OPEN
    }

    /** Validates the parameters. */
    public LoadPlan
    {
        Objects.requireNonNull(kind, "kind");
        if (inFlight < 1 || inFlight > IN_FLIGHT_MAX)
        {
            throw new LoadException("number of requests in flight is " + inFlight + ", but must be from 1 to " + IN_FLIGHT_MAX);
        }
        if (Kind.OPEN == kind && null == orders && !(rate > 0 && rate <= NS_PER_SECOND))
        {
            throw new LoadException("rate is " + rate + " per second, but must be greater than 0 and at most 1e9");
        }
        if (burst < 1 || bytes < 1 || markets < 1 || warmupNs < 0 || windowNs < 0)
        {
            throw new LoadException("burst " + burst + ", bytes " + bytes + ", markets " + markets + ", warm-up " +
                warmupNs + " ns, window " + windowNs + " ns: counts must be at least 1, and durations must not be negative");
        }
    }

    /**
     * Returns a closed loop on one market. The parameters are as for the record's components.
     */
    public static LoadPlan closed(final int inFlight, final int bytes, final long warmupNs, final long windowNs)
    {
        return new LoadPlan(Kind.CLOSED, inFlight, 0, 1, null, 0, bytes, 1, warmupNs, windowNs);
    }

    /**
     * Returns an evenly spaced open loop on one market. The parameters are as for the record's components.
     */
    public static LoadPlan open(final double rate, final int bytes, final long warmupNs, final long windowNs)
    {
        return new LoadPlan(Kind.OPEN, IN_FLIGHT_MAX, rate, 1, null, 0, bytes, 1, warmupNs, windowNs);
    }

    /**
     * Returns a high-rate open loop that only warms up. An open loop takes different code paths than a closed one, and the JIT
     * compiles them only after tens of thousands of requests. At a low rate that would take minutes, and each compilation
     * occupies a core for milliseconds.
     */
    public static LoadPlan openWarmup(final int bytes, final long warmupNs)
    {
        return open(OPEN_WARMUP_RATE, bytes, warmupNs, 0);
    }

    /** Returns how long it takes to run the plans one after the other. */
    public static double seconds(final List<LoadPlan> plans)
    {
        return plans.stream().mapToLong(LoadPlan::lengthNs).sum() / 1e9;
    }

    /**
     * Returns a short description of the warm-up of plans that run in sequence.
     */
    public static String warmUp(final List<LoadPlan> plans)
    {
        return plans.stream()
            .filter((plan) -> plan.warmupNs > 0)
            .sorted(Comparator.comparing((plan) -> plan.windowNs > 0))
            .map((plan) -> SystemUtil.formatDuration(plan.warmupNs) + " of " +
                (plan.windowNs > 0 ? "each load that counts" : plan.text()))
            .distinct()
            .collect(Collectors.joining("; "));
    }

    /**
     * Returns this plan with the given burst size.
     */
    public LoadPlan inBursts(final int count)
    {
        return new LoadPlan(kind, inFlight, rate, count, orders, speed, bytes, markets, warmupNs, windowNs);
    }

    /**
     * Returns this plan distributed over the given number of markets.
     */
    public LoadPlan over(final int count)
    {
        return new LoadPlan(kind, inFlight, rate, burst, orders, speed, bytes, count, warmupNs, windowNs);
    }

    /** Returns this plan with another total duration, divided between warm-up and window in the same proportion. */
    public LoadPlan scaledTo(final long totalNs)
    {
        final long measuredNs = (long)(totalNs * (windowNs / (double)lengthNs()));

        return new LoadPlan(kind, inFlight, rate, burst, orders, speed, bytes, markets, totalNs - measuredNs, measuredNs);
    }

    /** Returns the total duration, including the warm-up. */
    public long lengthNs()
    {
        return warmupNs + windowNs;
    }

    /**
     * Returns a short description of the load.
     */
    public String text()
    {
        final StringBuilder text = new StringBuilder();
        if (Kind.CLOSED == kind)
        {
            text.append(String.format(Locale.ROOT, "%,d in flight", inFlight));
        }
        else if (null != orders)
        {
            text.append(orders).append(String.format(Locale.ROOT, " at %s x", Double.toString(speed)));
        }
        else
        {
            text.append(String.format(Locale.ROOT, "open loop, %,.0f/s", rate));
            if (burst > 1)
            {
                text.append(String.format(Locale.ROOT, " in bursts of %,d", burst));
            }
        }
        text.append(String.format(Locale.ROOT, ", %,d bytes", bytes));
        if (markets > 1)
        {
            text.append(String.format(Locale.ROOT, ", %,d markets", markets));
        }

        return text.toString();
    }
}
