package io.belay.bench.result;

import java.util.List;
import java.util.Locale;

import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Goals.Bounds;

/**
 * The table of goals for sealed links: what they cost, and what strangers can make them cost.
 */
public final class LinkGoals
{
    /** Name of the system whose drivers seal. */
    public static final String SEALED = "belay-sealed";
    /** Name of the same system, run by another build. */
    public static final String BASELINE_SEALED = "baseline-sealed";
    /** Name of such a system while foreign datagrams come to its owner. */
    public static final String FLOODED = "belay-flooded";

    /** The encrypted system while the same datagrams go to an unrelated socket. */
    public static final String BESIDE_FLOOD = "belay-beside-flood";

    /** Follows a system's name in the figure for the foreign datagrams sent per second. */
    public static final String FLOOD_RATE = ".flood.rate";

    /** A sender that gets too little CPU time would make the flood look harmless. */
    private static final double FLOOD_RATE_MIN = 45_000;
    private static final String MISSING = "not measured";

    private LinkGoals()
    {
    }

    /**
     * @param all     measurements of all rounds.
     * @param figures of all rounds.
     * @return every row, in the order of the table.
     */
    public static List<Goal> rows(final List<Measurement> all, final List<Figure> figures)
    {
        final double sent = PerRound.largest(figures, (FLOODED + FLOOD_RATE)::equals).median();
        final boolean isTooWeak = sent < FLOOD_RATE_MIN;

        return List.of(
            Goals.goal("p50 of acks at 5,000/s, sealed against plain", "x", new Bounds(1.25, 1.1, true),
                PerRound.against(all, SEALED, Goals.BELAY, false, Measurement::p50Ns), MISSING),
            Goals.goal("p99 of acks at 5,000/s, sealed against plain", "x", new Bounds(1.5, 1.15, true),
                PerRound.against(all, SEALED, Goals.BELAY, false, Measurement::p99Ns), MISSING),
            Goals.goal("frames/s, 256 in flight, sealed against plain", "x", new Bounds(0.75, 0.9, false),
                PerRound.against(all, SEALED, Goals.BELAY, true, Measurement::rate), MISSING),
            Goals.goal("p99 of acks under 50,000 foreign datagrams/s, against none", "x", new Bounds(2, 1.3, true),
                PerRound.against(all, FLOODED, SEALED, false, Measurement::p99Ns), MISSING),
            Goals.goal("p99 under 50,000 foreign datagrams/s, against an unrelated socket", "x", new Bounds(2, 1.2, true),
                PerRound.against(isTooWeak ? List.of() : all, FLOODED, BESIDE_FLOOD, false, Measurement::p99Ns),
                isTooWeak ? String.format(Locale.ROOT, "only %,.0f datagrams/s were sent", sent) : MISSING));
    }

    /** Returns the rows that compare encrypted links with those of another build. */
    public static List<Goal> againstBaseline(final List<Measurement> all)
    {
        return List.of(
            Goals.goal("p50 of acks at 5,000/s, sealed against the baseline sealed", "x", new Bounds(1.05, 1.02, true),
                PerRound.against(all, SEALED, BASELINE_SEALED, false, Measurement::p50Ns), MISSING),
            Goals.goal("frames/s, 256 in flight, sealed against the baseline sealed", "x", new Bounds(0.95, 0.98, false),
                PerRound.against(all, SEALED, BASELINE_SEALED, true, Measurement::rate), MISSING));
    }
}
