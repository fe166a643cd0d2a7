package io.belay.bench.result;

import java.util.List;
import java.util.Locale;

import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Goals.Bounds;

/**
 * The table of goals for watching a cluster.
 */
public final class WatchGoals
{
    /** Name of the pair while its owner's metrics are scraped. */
    public static final String SCRAPED = "belay-scraped";
    /** Figure: milliseconds of a scrape under load. */
    public static final String SCRAPE = "metrics.time";
    /** Figure: resident megabytes of the process that answers. */
    public static final String MEMORY = "metrics.memory";
    /** Figure: seconds from the kill of a node to its row. */
    public static final String ROW = "kill.row";

    private static final String UNKNOWN = "not measured";

    private WatchGoals()
    {
    }

    /** The rows of {@code belay metrics} with so many markets. */
    public static List<Goal> metrics(final List<Measurement> all, final List<Figure> figures, final int markets)
    {
        final String with = String.format(Locale.ROOT, " with %,d markets", markets);
        final Bounds acks = new Bounds(1.05, 1, true);

        return List.of(
            Goals.goal("p50 of acks at 5,000/s" + with + ", scraped against not", "x", acks,
                PerRound.against(all, SCRAPED, Goals.BELAY, false, Measurement::p50Ns), UNKNOWN),
            Goals.goal("p99 of acks at 5,000/s" + with + ", scraped against not", "x", acks,
                PerRound.against(all, SCRAPED, Goals.BELAY, false, Measurement::p99Ns), UNKNOWN),
            Goals.goal("time of /metrics" + with, "ms", new Bounds(100, 20, true),
                PerRound.largest(figures, SCRAPE::equals), UNKNOWN),
            Goals.goal("resident memory of belay metrics" + with, "MB", new Bounds(100, 60, true),
                PerRound.largest(figures, MEMORY::equals), UNKNOWN));
    }

    /** The row of a node's death. */
    public static Goal kill(final List<Figure> figures)
    {
        return Goals.goal("from kill -9 of a node to its row in cluster status --watch", "s", new Bounds(2, 1, true),
            PerRound.largest(figures, ROW::equals), UNKNOWN);
    }
}
