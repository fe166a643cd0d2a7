package io.belay.site;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The site in one second.
 *
 * @param time      the seconds since the start of the test.
 * @param verdict   the verdict of {@code belay cluster status}, or {@link #UNKNOWN}.
 * @param alerts    the firing alerts, or only {@link #UNKNOWN}.
 * @param counts    the number of completed operations of each running workload.
 * @param latencyMs the median and the maximum latency of the appends that have completed in this second, or nothing.
 */
record Sample(
    double time, String verdict, List<String> reasons, Set<String> alerts, Map<String, Long> counts, List<Double> latencyMs)
{
    static final String UNKNOWN = "unknown";

    /** These alerts are true in a healthy test: the network loses packets, and all machines share one disk. */
    private static final Set<String> ENVIRONMENT = Set.of("BelayPacketLoss", "BelaySlowSyncs");

    /** These alerts report an earlier event, and so outlast the recovery. */
    private static final Set<String> EARLIER_EVENTS = Set.of("BelayFailover", "BelayRepeatedSwaps", "BelayDamageFound",
        "BelayRedisCommandsFailing", "BelayErrors", "BelayDriverErrors");

    boolean isWell()
    {
        return "well".equals(verdict);
    }

    /** Returns whether the status command reports a problem. No output at all does not count. */
    boolean showsProblem()
    {
        return !isWell() && !UNKNOWN.equals(verdict);
    }

    boolean hasCurrentAlert()
    {
        return alerts.stream().anyMatch((alert) -> !ENVIRONMENT.contains(alert) && !EARLIER_EVENTS.contains(alert));
    }

    boolean hasAlert()
    {
        return !ENVIRONMENT.containsAll(alerts);
    }

    String healthText()
    {
        return "the status is " + verdict + (reasons.isEmpty() ? "" : " " + reasons) + ", and the alerts are " + alerts;
    }
}
