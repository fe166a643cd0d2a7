package io.belay.bench.result;

import java.util.List;
import java.util.Locale;

import static io.belay.bench.result.Bounds.atMost;

/**
 * The goals for monitoring a cluster.
 */
public final class WatchGoals
{
    /** System name: a pair of nodes while the owner's metrics are scraped. */
    public static final String SCRAPED = "belay-scraped";
    /** Metric name: the duration of a scrape under load, in milliseconds. */
    public static final String SCRAPE = "metrics.time";
    /** Metric name: the resident memory of the metrics server, in megabytes. */
    public static final String MEMORY = "metrics.memory";
    /** Metric name: seconds from killing a node until {@code cluster status --watch} reports it. */
    public static final String ROW = "kill.row";

    private WatchGoals()
    {
    }

    /** Returns the rows for {@code belay metrics} with the given number of markets. */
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

    /** Returns the row for detecting a killed node. */
    public static Goal kill(final Results results)
    {
        return results.goal("from kill -9 of a node to its row in cluster status --watch", "s", atMost(2, 1), ROW);
    }
}
