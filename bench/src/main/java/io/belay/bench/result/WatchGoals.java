package io.belay.bench.result;

import java.util.List;
import java.util.Locale;

import static io.belay.bench.result.Bounds.atMost;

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

    private WatchGoals()
    {
    }

    /** The rows of {@code belay metrics} with so many markets. */
    public static List<Goal> metrics(final Results results, final int markets)
    {
        final String with = String.format(Locale.ROOT, " with %,d markets", markets);
        final Bounds acks = atMost(1.05, 1);

        return List.of(
            results.ratio("p50 of acks at 5,000/s" + with + ", scraped against not", acks,
                results.latencyRatio(SCRAPED, Goals.BELAY, Measurement::p50Ns)),
            results.ratio("p99 of acks at 5,000/s" + with + ", scraped against not", acks,
                results.latencyRatio(SCRAPED, Goals.BELAY, Measurement::p99Ns)),
            results.goal("time of /metrics" + with, "ms", atMost(100, 20), SCRAPE),
            results.goal("resident memory of belay metrics" + with, "MB", atMost(100, 60), MEMORY));
    }

    /** The row of a node's death. */
    public static Goal kill(final Results results)
    {
        return results.goal("from kill -9 of a node to its row in cluster status --watch", "s", atMost(2, 1), ROW);
    }
}
