package io.belay.bench.result;

import java.util.Objects;

import static io.belay.bench.result.Bounds.atLeast;
import static io.belay.bench.result.Bounds.atMost;

/** The goals for replicated state machines. */
public final class EngineGoals
{
    /** The p50 of a request, and that of a plain append in the same rounds. */
    public static final String LATENCY = "latency.belay";
    public static final String LATENCY_PLAIN = "latency.floor";
    /** The p50 of a request, and that of Aeron Cluster in the same rounds. */
    public static final String CLUSTER = "cluster.belay";
    public static final String CLUSTER_PEER = "cluster.aeron-cluster-1";
    /** The p50 of a reply, of a message to another gateway, and of a query in the same rounds. */
    public static final String REPLY = "sessions.reply";
    public static final String MESSAGE = "sessions.message";
    public static final String QUERY = "sessions.query";
    /** Requests per second, and plain appends per second in the same rounds. */
    public static final String RATE = "rate.belay";
    public static final String RATE_PLAIN = "rate.floor";
    /** The p50 of a request and the requests per second, each with that of the baseline in the same rounds. */
    public static final String BASELINE_LATENCY = "baseline.latency.belay";
    public static final String BASELINE_LATENCY_OTHER = "baseline.latency.baseline";
    public static final String BASELINE_RATE = "baseline.rate.belay";
    public static final String BASELINE_RATE_OTHER = "baseline.rate.baseline";
    /** The p99 of requests during a snapshot and without one, and the duration of the snapshot. */
    public static final String SNAPSHOT = "snapshot.during";
    public static final String SNAPSHOT_NONE = "snapshot.none";
    public static final String SNAPSHOT_TIME = "snapshot.time";
    /** The time from the kill of the primary and its node to the new primary's reply. */
    public static final String FAILOVER = "failover.pause";
    /** Prefix of the metrics for bytes allocated per request on one thread. */
    public static final String ALLOCATED_PREFIX = "allocation.";
    /** The number of requests in flight at which throughput is compared. */
    public static final int IN_FLIGHT = 256;
    /** The nodes' {@code belay.market.failover.after}. */
    public static final int FAILOVER_AFTER_MS = 500;
    /** The option of Aeron Cluster's process that is 1 if its service counts the requests. */
    public static final String OPTION_COUNTER = "counter";

    private EngineGoals()
    {
    }

    public static Goal latency(final Results results)
    {
        return results.ratio("request to reply, p50, against a plain append", atMost(1.3, 1.1), LATENCY, LATENCY_PLAIN);
    }

    /** Returns the row for Aeron Cluster. The reason for which it was skipped is null if it was not. */
    public static Goal cluster(final Results results, final String skipReason)
    {
        return results.goal("request to reply, p50, against Aeron Cluster with fsync", "x", atMost(0.6, 0.3),
            results.figure(CLUSTER).dividedBy(results.figure(CLUSTER_PEER)),
            Objects.requireNonNullElse(skipReason, Results.NOT_MEASURED));
    }

    public static Goal rate(final Results results)
    {
        return results.ratio(
            "requests/s, " + IN_FLIGHT + " in flight, against plain appends", atLeast(0.6, 0.9), RATE, RATE_PLAIN);
    }

    public static Goal baselineLatency(final Results results)
    {
        return results.ratio(
            "request to reply, p50, against the baseline", atMost(1, 0.67), BASELINE_LATENCY, BASELINE_LATENCY_OTHER);
    }

    public static Goal baselineRate(final Results results)
    {
        return results.ratio(
            "requests/s, " + IN_FLIGHT + " in flight, against the baseline", atLeast(1, 1.5), BASELINE_RATE, BASELINE_RATE_OTHER);
    }

    public static Goal message(final Results results)
    {
        return results.ratio("the passive side's message, p50, against the reply", atMost(1.2, 1), MESSAGE, REPLY);
    }

    public static Goal query(final Results results)
    {
        return results.ratio("a query, p50, against a command", atMost(0.3, 0.1), QUERY, REPLY);
    }

    public static Goal allocation(final Results results)
    {
        return results.goal("bytes allocated per request, the worse of gateway and primary", "B", Bounds.ZERO,
            results.largest((figure) -> figure.startsWith(ALLOCATED_PREFIX)), Results.NOT_MEASURED);
    }

    public static Goal snapshot(final Results results, final int megabytes)
    {
        return results.ratio(
            "p99 while a snapshot of " + megabytes + " MB is taken, against none", atMost(2, 1.1), SNAPSHOT, SNAPSHOT_NONE);
    }

    public static Goal failover(final Results results)
    {
        return results.goal("kill -9 of primary and node to a reply, failover.after=" + FAILOVER_AFTER_MS + "ms", "ms",
            atMost(FAILOVER_AFTER_MS + 300, FAILOVER_AFTER_MS + 50), FAILOVER);
    }
}
