package io.belay.bench.result;

import static io.belay.bench.result.Bounds.atLeast;
import static io.belay.bench.result.Bounds.atMost;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/**
 * The goals of {@code bench compare}.
 */
public final class Goals
{
    /** Prefix of the metrics for bytes allocated per append on one thread. */
    public static final String ALLOCATED_PREFIX = "allocated.";
    /** Metric name: an idle node's CPU usage, as a fraction of one core. */
    public static final String IDLE_CPU = "idle.cpu";
    /** Metric name: an idle node's resident memory, in bytes. */
    public static final String IDLE_MEMORY = "idle.memory";
    /** Prefix of Aeron Cluster's system and metric names. */
    public static final String CLUSTER_PREFIX = "aeron-cluster-";

    /** Between a system's name and a number in flight: the metric for the batch length that Aeron Cluster's client chose. */
    public static final String BATCH_REQUESTS = ".batch.requests.";
    /** System name: Belay. In {@code bench compare} its client batches, and retention is on. */
    public static final String BELAY = "belay";
    /** System name: Belay with every setting of the nodes and the client at its default. */
    public static final String DEFAULTS = "belay-defaults";
    /** System name: the same, with idle time between its turns to refill the pool of zero-filled files. */
    public static final String DEFAULTS_POOL = "belay-defaults-pool";
    /** System name: the baseline with every setting at its default. */
    public static final String BASELINE_DEFAULTS = "baseline-defaults";
    /** System name: Belay without retention, in a run that outlasts the pool of zero-filled files. */
    public static final String NO_RETENTION = "belay-no-retention";
    /** System name: Belay with the profile and the thread layout that are the default on four or more CPUs. */
    public static final String DEDICATED = "belay-dedicated";
    /** The setting of a system that describes the network between its replicas. */
    public static final String LINK = "link";
    /** The number of requests in flight to which most goals apply. */
    public static final int IN_FLIGHT = 256;
    /** The number of requests in flight at which the disk is the limit. */
    public static final int BACKLOG_IN_FLIGHT = 4096;
    /** System name: Belay with a client that requests early acknowledgements. */
    public static final String EARLY_ACK_SYSTEM = "belay-held";
    /** Metric name: the median latency of early acknowledgements, in nanoseconds. */
    public static final String EARLY_ACK_P50 = "held.p50";
    /** Metric name: context switches of driver, nodes and client per append, with 1 in flight. */
    public static final String SWITCHES = "switches";
    /** System name: Belay with the settings of {@code --variant}. No goal applies to it. */
    public static final String VARIANT = "belay-variant";
    /** The payload size to which the goals apply. */
    public static final int BYTES = 256;
    /** With at least this many markets, the resource usage of idle nodes is measured. */
    public static final int MANY_MARKETS = 1000;

    /** System name: Belay with {@link #MANY_MARKETS}. Its allocation metrics have this name and a dot as their prefix. */
    public static final String BELAY_MARKETS = "belay-1000-markets";

    /** System name: the client, driver and nodes of another build. */
    public static final String BASELINE = "baseline";

    /** System name: the baseline with {@link #MANY_MARKETS}. */
    public static final String BASELINE_MARKETS = "baseline-1000-markets";

    /** System name: the baseline's client library with this build's driver and nodes. */
    public static final String RELEASED_CLIENT = "belay-released-client";

    /** System name: the NIO pair, two minimal Java processes that each overwrite one file. Goal names call it the "bare pair". */
    public static final String PAIR = "nio-pair";

    /** System name: the NIO pair that writes each record to new blocks. */
    public static final String KEEPING_PAIR = "nio-pair-keeping";

    /** Metric name: mean bytes allocated per append, which reveals the bursts that a median hides. */
    public static final String ALLOCATION_MEAN = "allocation.mean";

    /** Metric name: bytes that a replica reads from and writes to its device, per byte of payload. */
    public static final String DEVICE_BYTES = "device.bytes";

    private static final String NO_BASELINE = "needs --baseline, and both systems in one round";
    private static final double OPEN_RATE = 5000;
    private static final double MB_PER_BYTE = 1e-6;

    private final Results results;

    public Goals(final Results results)
    {
        this.results = results;
    }

    /** Returns the rows that a release must meet. */
    public List<Goal> rows()
    {
        return List.of(
            againstPeer("p50, 1 in flight, against the bare pair", PAIR, 1, Measurement::p50Ns, atMost(1.3, 1.05)),
            openLoopTailAgainstPair(),
            againstKeepingPair(IN_FLIGHT, atLeast(0.9, 1.3)),
            againstKeepingPair(64, atLeast(0.9, 1.3)),
            againstKeepingPair(BACKLOG_IN_FLIGHT, atLeast(0.9, 1.3)),
            againstCluster(1, atLeast(3, 5)),
            againstCluster(0, atLeast(1.5, 2.5)),
            SpeedUps.defaultsGoal(results, "frames/s, 256 in flight, all settings at their defaults, against 0.3.0",
                atLeast(1.2, 2), rateAt256(DEFAULTS).dividedBy(rateAt256(BASELINE_DEFAULTS)), NO_BASELINE),
            ratio("frames/s, 256 in flight, encrypted against plain", atLeast(0.8, 0.95),
                rateAt256(LinkGoals.ENCRYPTED), rateAt256(BELAY)),
            SpeedUps.goal(results, "frames/s, 256 in flight, released client, against the baseline", atLeast(1.4, 2.2),
                rateAt256(RELEASED_CLIENT).dividedBy(rateAt256(BASELINE)), NO_BASELINE),
            SpeedUps.goal(results, "frames/s, 256 in flight, 1,000 markets, against the baseline", atLeast(1.5, 4),
                rateAt256(BELAY_MARKETS).dividedBy(rateAt256(BASELINE_MARKETS)), NO_BASELINE),
            results.goal("device bytes per byte of payload, per replica", "", atMost(1.5, 1.1),
                results.figure(DEVICE_BYTES), "needs 256 in flight, and --dir on a block device"),
            results.goal("idle node with 1,000 markets: memory", "MB", atMost(250, 120),
                idleMegabytes(), "an idle node was not measured"),
            allocation("bytes allocated per append, the worst of client, owner and journal", ""),
            allocation("bytes allocated per append with 1,000 markets", BELAY_MARKETS + "."));
    }

    private Goal againstKeepingPair(final int inFlight, final Bounds bounds)
    {
        return againstPeer(String.format(Locale.ROOT, "frames/s, %,d in flight, against the pair that keeps its data", inFlight),
            KEEPING_PAIR, inFlight, Measurement::rate, bounds);
    }

    private Goal againstCluster(final int level, final Bounds bounds)
    {
        final List<String> layouts = clusterLayouts(level, (load) -> isClosed(load, IN_FLIGHT));
        final String best = layouts.isEmpty() ? CLUSTER_PREFIX + level : layouts.get(0);
        final Goal goal = againstPeer(
            "frames/s, 256 in flight, against Aeron Cluster at level " + level, best, IN_FLIGHT, Measurement::rate, bounds);

        return 0 == goal.rounds() ? goal :
            goal.noted(goal.met(), (1 == layouts.size() ? "the only layout measured is " : "the fastest layout is ") + best);
    }

    /** Returns the systems of Aeron Cluster at a file sync level that ran a load, in descending order of median rate. */
    public List<String> clusterLayouts(final int level, final Predicate<Load> load)
    {
        final ToDoubleFunction<String> rate = (system) -> PerRound.of(results.of(system, load), Measurement::rate).median();

        return ClusterThreads.systems(level).stream()
            .filter((system) -> !Double.isNaN(rate.applyAsDouble(system)))
            .sorted(Comparator.comparingDouble(rate).reversed()).toList();
    }

    private Goal allocation(final String name, final String prefix)
    {
        final Goal goal = results.goal(name, "B", Bounds.ZERO,
            results.largest((figure) -> figure.startsWith(prefix + ALLOCATED_PREFIX)), "allocation was not measured");
        final PerRound mean = results.figure(prefix + ALLOCATION_MEAN);

        return mean.isEmpty() ? goal :
            goal.noted(goal.met(), String.format(Locale.ROOT, "mean with new files %.2f B", mean.median()));
    }

    private PerRound idleMegabytes()
    {
        final PerRound values = results.figure(IDLE_MEMORY);
        values.values().replaceAll((round, bytes) -> bytes * MB_PER_BYTE);

        return values;
    }

    private PerRound rateAt256(final String system)
    {
        return PerRound.of(results.of(system, (load) -> isClosed(load, 256)), Measurement::rate);
    }

    /**
     * Returns the row for the p99 at a fixed rate. Failing to sustain the rate misses the goal. Disturbed rounds count too: on a
     * CPU-capped host Belay's own CPU usage causes steal time, so excluding them would drop its worst rounds.
     */
    private Goal openLoopTailAgainstPair()
    {
        final List<Measurement> tries = results.of(BELAY, Goals::isSteadyOpenLoop);
        final long misses = tries.stream().filter((each) -> !each.valid()).count();
        final Goal goal = ratio("p99, open loop at 5,000/s, against the bare pair in the same loop", atMost(1.5, 0.5),
            PerRound.of(tries, Measurement::p99Ns), PerRound.of(results.of(PAIR, Goals::isSteadyOpenLoop), Measurement::p99Ns));

        return 0 == misses ? goal : goal.noted(results.isQuick() ? Goal.UNKNOWN : Goal.MISSED,
            "the rate was missed in " + misses + " of " + tries.size() + " rounds");
    }

    private static boolean isSteadyOpenLoop(final Load load)
    {
        return "open".equals(load.kind()) && OPEN_RATE == load.rate() && BYTES == load.bytes() && load.markets() <= 1;
    }

    private static boolean isClosed(final Load load, final int inFlight)
    {
        return load.isClosed() && inFlight == load.inFlight() && BYTES == load.bytes();
    }

    /** Returns the values of a system in the closed loop with one market and the given number of requests in flight. */
    private PerRound closed(final String system, final int inFlight, final ToDoubleFunction<Measurement> value)
    {
        return PerRound.of(results.of(system, (load) -> isClosed(load, inFlight) && load.markets() <= 1), value);
    }

    private Goal againstPeer(
        final String name, final String peer, final int inFlight, final ToDoubleFunction<Measurement> value, final Bounds bounds)
    {
        return ratio(name, bounds, closed(BELAY, inFlight, value), closed(peer, inFlight, value));
    }

    private Goal ratio(final String name, final Bounds bounds, final PerRound values, final PerRound bases)
    {
        return results.goal(name, "x", bounds, values.dividedBy(bases),
            values.isEmpty() ? "Belay was not measured under that load" :
                bases.isEmpty() ? "there is nothing to compare with" : "the two systems were not measured in the same round");
    }
}
