package io.belay.bench.result;

import java.util.List;

import io.belay.bench.result.Goals.Bounds;

/**
 * The table of goals for sealed links: what they cost, and what strangers can make them cost.
 */
public final class LinkGoals
{
    /** Name of the system whose drivers seal. */
    public static final String SEALED = "belay-sealed";
    /** Name of such a system while foreign datagrams come to its owner. */
    public static final String FLOODED = "belay-flooded";

    private static final String MISSING = "not measured";

    private LinkGoals()
    {
    }

    /**
     * @param all measurements of all rounds.
     * @return every row, in the order of the table.
     */
    public static List<Goal> rows(final List<Measurement> all)
    {
        return List.of(
            Goals.goal("p50 of acks at 5,000/s, sealed against plain", "x", new Bounds(1.25, 1.1, true),
                PerRound.against(all, SEALED, Goals.BELAY, false, Measurement::p50Ns), MISSING),
            Goals.goal("p99 of acks at 5,000/s, sealed against plain", "x", new Bounds(1.5, 1.15, true),
                PerRound.against(all, SEALED, Goals.BELAY, false, Measurement::p99Ns), MISSING),
            Goals.goal("frames/s, 256 in flight, sealed against plain", "x", new Bounds(0.75, 0.9, false),
                PerRound.against(all, SEALED, Goals.BELAY, true, Measurement::rate), MISSING),
            Goals.goal("p99 of acks under 50,000 foreign datagrams/s, against none", "x", new Bounds(2, 1.3, true),
                PerRound.against(all, FLOODED, SEALED, false, Measurement::p99Ns), MISSING));
    }
}
