package io.belay.bench.result;

import static io.belay.bench.result.Bounds.atMost;

import java.util.List;

/** The goals of {@code bench followers}. */
public final class FollowerGoals
{
    /** Suffixes of a part's name, for the milliseconds from a kill until every market has acknowledged an append at W=2. */
    public static final String OWNER_KILLED = ".owner-killed";
    public static final String STANDBY_KILLED = ".standby-killed";
    /** Suffixes of a part's name, for counts. */
    public static final String DEGRADED = ".w1";
    public static final String LOST = ".lost";
    /** Metric name: the p99 of a follower's lag in milliseconds. */
    public static final String LAG = "lag.p99";
    /** System names for the latency of appends. */
    public static final String FROZEN = "belay-frozen-follower";
    public static final String NO_FOLLOWER = "belay-no-follower";
    /** System name for the rate of appends. */
    public static final String WITH_FOLLOWER = "belay-follower";
    /** Metric name: that rate, if the time that the follower then needs to catch up counts too. */
    public static final String SUSTAINED_RATE = WITH_FOLLOWER + ".sustained";
    /** The file sync level at which Aeron Cluster's response means that a majority has fsynced the request. */
    public static final int CLUSTER_LEVEL = 1;
    /** System name: Aeron Cluster, whose members are killed. */
    public static final String CLUSTER = "aeron-cluster-kills";
    /** Metric names: its pause in milliseconds. */
    public static final String LEADER_KILLED = CLUSTER + ".leader-killed";
    public static final String FOLLOWER_KILLED = CLUSTER + ".follower-killed";
    /** The system property with the timeout of its leader's heartbeats, in milliseconds. */
    public static final String CLUSTER_TIMEOUT_PROPERTY = "belay.peers.heartbeat.timeout.ms";

    private FollowerGoals()
    {
    }

    /** The targets apply to every kill, so the slowest one has a row of its own. */
    public static List<Goal> swap(final Results results, final String part, final int markets, final long timeoutMs)
    {
        final double timeout = (double)timeoutMs;
        final Bounds bounds = 1 == markets ? atMost(timeout + 750, timeout + 100) : atMost(timeout + 3000, timeout + 500);
        final String suffix = " to W=2" + (1 == markets ? "" : ", " + markets + " markets");
        final PerRound all = results.largest(List.of(part + OWNER_KILLED, part + STANDBY_KILLED)::contains);

        return List.of(
            results.goal("kill of the owner" + suffix, "ms", bounds, part + OWNER_KILLED),
            results.goal("kill of the standby" + suffix, "ms", bounds, part + STANDBY_KILLED),
            results.goal("slowest kill" + suffix, "ms", bounds, all.largestOnly(), Results.NOT_MEASURED));
    }

    public static List<Goal> safety(final Results results, final String part, final int kills)
    {
        return List.of(
            results.none("w=1 outcomes in " + kills + " kills with w.min=2", "", part + DEGRADED, Results.NOT_MEASURED),
            results.none("acknowledged appends lost in those kills", "", part + LOST, Results.NOT_MEASURED));
    }

    public static List<Goal> lag(final Results results)
    {
        return List.of(results.goal("follower's lag, p99, at 20 ms of delay and 0.1 % loss", "ms", atMost(120, 30), LAG));
    }

    public static List<Goal> frozen(final Results results)
    {
        return List.of(results.ratio("p99 with a frozen follower, against none", atMost(1.2, 1),
            results.latencyRatio(FROZEN, NO_FOLLOWER, Measurement::p99Ns)));
    }

    public static List<Goal> rate(final Results results)
    {
        final List<String> layouts = new Goals(results).clusterLayouts(CLUSTER_LEVEL, Load::isClosed);
        final String best = layouts.isEmpty() ? Goals.CLUSTER_PREFIX + CLUSTER_LEVEL : layouts.get(0);
        final Goal goal = results.ratio("appends/s with a follower, against Aeron Cluster with fsync", Bounds.atLeast(1.1, 2),
            results.figure(SUSTAINED_RATE).dividedBy(results.loop(best, true, Measurement::rate)));

        return List.of(0 == goal.rounds() ? goal : goal.noted(goal.met(), "the fastest layout is " + best));
    }
}
