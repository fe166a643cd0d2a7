package io.belay.bench.watch;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.WatchGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.support.child.ChildProcess;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/**
 * Kills the owner and the standby alternately, and measures how soon {@code cluster status --watch}, run with its defaults, shows
 * each failure.
 */
final class KillPart implements Part<MonitoredPair>
{
    static final String NAME = "kill";

    private static final Pattern UNHEALTHY = Pattern.compile("(AT RISK|DOWN) at .*");
    private static final Pattern DEAD_ROW = Pattern.compile("(\\S+) +\\S+ +NO ANSWER .*");
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(2);
    private static final long POLL_INTERVAL_MS = 20;

    /** The time at which each node was first displayed as down since the cluster was last healthy. */
    private final Map<String, Long> shownDeadNs = new ConcurrentHashMap<>();
    private volatile boolean isHealthy;

    @Override
    public String name()
    {
        return NAME;
    }

    /** Estimates the duration. Each round consists of a kill and a restart. */
    @Override
    public double seconds(final int rounds)
    {
        return 4.0 * rounds;
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return List.of(WatchGoals.kill(found.results()));
    }

    @Override
    public void measure(final MonitoredPair pair, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        notes.found().describe(NAME, pair.settings().describe());
        pair.start();
        final LocalCluster cluster = pair.cluster();
        final ChildProcess watch = cluster.processes().start("watch",
            List.of("cluster", "status", "--watch", "--config", cluster.file(OWNER).toString()), "WELL", this::onLine);
        for (int round = 1; round <= rounds; round++)
        {
            final String node = 1 == round % 2 ? OWNER : STANDBY;
            await(cluster, watch, "the cluster as healthy", () -> isHealthy);
            // Spread the kills over the poll interval. Otherwise each would come right after a poll.
            TimeUnit.MILLISECONDS.sleep(1000L * (round - 1) / rounds);
            await(cluster, watch, "the cluster as healthy", () -> isHealthy);

            final long killNs = System.nanoTime();
            cluster.kill(node);
            await(cluster, watch, node + " as down", () -> shownDeadNs.containsKey(node));
            notes.figure(WatchGoals.ROW, round, (shownDeadNs.get(node) - killNs) / 1e9, "s", "from kill -9 until the node is " +
                "shown as down");
            if (round < rounds)
            {
                cluster.start(node);
            }
        }
    }

    private void onLine(final String line)
    {
        final Matcher dead = DEAD_ROW.matcher(line);
        if (dead.matches())
        {
            shownDeadNs.putIfAbsent(dead.group(1), System.nanoTime());
        }
        else if (line.startsWith("WELL at "))
        {
            shownDeadNs.clear();
            isHealthy = true;
        }
        else if (UNHEALTHY.matcher(line).matches())
        {
            isHealthy = false;
        }
    }

    private static void await(
        final LocalCluster cluster, final ChildProcess watch, final String what, final BooleanSupplier isShown)
        throws RunException, InterruptedException
    {
        cluster.await(
            "cluster status has not shown " + what, POLL_INTERVAL_MS, TIMEOUT_NS, () -> isShown.getAsBoolean() ||
            !watch.isAlive());
        cluster.processes().requireAlive(watch);
    }
}
