package io.belay.bench.result;

import java.util.List;
import java.util.Locale;
import java.util.Map;

import static io.belay.bench.result.Bounds.atLeast;
import static io.belay.bench.result.Bounds.atMost;

/**
 * The goals for encrypted links: the cost of encryption, and the cost that unauthenticated peers can cause.
 */
public final class LinkGoals
{
    /** System name: Belay with encrypted links. */
    public static final String ENCRYPTED = "belay-sealed";
    /** System name: the baseline with encrypted links. */
    public static final String BASELINE_ENCRYPTED = "baseline-sealed";
    /** System name: the encrypted system while its owner receives unauthenticated datagrams. */
    public static final String FLOODED = "belay-flooded";

    /** System name: the encrypted system while the same datagrams go to an unrelated socket. */
    public static final String UNRELATED_FLOOD = "belay-beside-flood";

    /** Appended to a system's name to form the metric for unauthenticated datagrams sent per second. */
    public static final String FLOOD_RATE = ".flood.rate";

    /** A sender that gets too little CPU time would make the flood look harmless. */
    private static final double FLOOD_RATE_MIN = 45_000;

    private LinkGoals()
    {
    }

    /** Returns all rows in display order. */
    public static List<Goal> rows(final Results results)
    {
        final double sent = results.figure(FLOODED + FLOOD_RATE).median();
        final boolean isTooWeak = sent < FLOOD_RATE_MIN;

        return List.of(
            results.ratio("p50 of acks at 5,000/s, sealed against plain", atMost(1.25, 1.1),
                results.latencyRatio(ENCRYPTED, Goals.BELAY, Measurement::p50Ns)),
            results.ratio("p99 of acks at 5,000/s, sealed against plain", atMost(1.5, 1.15),
                results.latencyRatio(ENCRYPTED, Goals.BELAY, Measurement::p99Ns)),
            results.ratio("frames/s, 256 in flight, sealed against plain", atLeast(0.75, 0.9),
                results.rateRatio(ENCRYPTED, Goals.BELAY)),
            results.ratio("p99 of acks under 50,000 foreign datagrams/s, against none", atMost(2, 1.3),
                results.latencyRatio(FLOODED, ENCRYPTED, Measurement::p99Ns)),
            results.goal("p99 under 50,000 foreign datagrams/s, against an unrelated socket", "x", atMost(2, 1.2),
                isTooWeak ? new PerRound(Map.of()) : results.latencyRatio(FLOODED, UNRELATED_FLOOD, Measurement::p99Ns),
                isTooWeak ? String.format(Locale.ROOT, "only %,.0f datagrams/s were sent", sent) : Results.NOT_MEASURED));
    }

    /** Returns the rows that compare encrypted links with those of another build. */
    public static List<Goal> againstBaseline(final Results results)
    {
        return List.of(
            results.ratio("p50 of acks at 5,000/s, sealed against the baseline sealed", atMost(1.05, 1.02),
                results.latencyRatio(ENCRYPTED, BASELINE_ENCRYPTED, Measurement::p50Ns)),
            results.ratio("frames/s, 256 in flight, sealed against the baseline sealed", atLeast(0.95, 0.98),
                results.rateRatio(ENCRYPTED, BASELINE_ENCRYPTED)));
    }
}
