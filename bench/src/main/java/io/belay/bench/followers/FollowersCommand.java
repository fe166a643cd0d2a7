package io.belay.bench.followers;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

import io.belay.bench.compare.ClusterComparison;
import io.belay.bench.load.LoadException;
import io.belay.bench.network.HostLink;
import io.belay.bench.network.ReplicaNetwork;
import io.belay.bench.process.RunException;
import io.belay.bench.result.FollowerGoals;
import io.belay.bench.result.Goals;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartsBenchmark;
import io.belay.bench.run.QuickDefault;
import io.belay.node.cli.ExitCodes;
import org.agrona.LangUtil;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures an owner, a standby and a follower, and compares them with Aeron Cluster. */
@Command(
    name = "followers",
    description = {
        "Measures the swap to a follower, its lag and its cost. Three nodes with w.min=2 run in network namespaces with an MTU " +
            "of 1500, at 5,000 appends per second. Needs root, iproute2, ethtool and nftables.",
        "swap: the time from a kill -9 of the owner or the standby to the next acknowledgement at W=2. Each round kills both.",
        "markets: the same with 1,000 markets, until each has acknowledged an append.",
        "kills: the w=1 outcomes and the lost appends in many such kills.",
        "lag: the follower's lag with 20 ms of delay and 0.1 %% loss in each direction. Needs netem, or vde-switch and " +
            "vde-wirefilter.",
        "frozen: the latency of appends while the follower is frozen, compared with a pair without one.",
        "rate: appends per second with 256 in flight, compared with three members of Aeron Cluster with fsync.",
        "cluster: the pause of Aeron Cluster when its leader or a follower is killed.",
        "With --quick, only swap and lag run by default."})
public final class FollowersCommand extends PartsBenchmark
{
    private static final long TIMEOUT_NS_MIN = TimeUnit.MILLISECONDS.toNanos(300);
    private static final long TIMEOUT_NS_MAX = TimeUnit.SECONDS.toNanos(10);
    private static final double FILL_MEGABYTES_PER_SECOND = 16;
    private static final double THIRD_NODE_SECONDS = 5;

    @QuickDefault("16")
    @Option(names = "--journal-mb", paramLabel = "N", defaultValue = "2000",
        description = "Megabytes that are appended to Belay's journals before each part. Default: ${DEFAULT-VALUE}.")
    private int journalMegabytes;

    @Option(names = "--timeout", paramLabel = "TIME", defaultValue = "500ms", converter = Duration.class,
        description = "Failure timeout of the owner, the standby and Aeron Cluster's leader, from 300ms to 10s. Default: " +
            "${DEFAULT-VALUE}.")
    private Duration timeout;

    @QuickDefault("4")
    @Option(names = "--kills", paramLabel = "N", defaultValue = "200",
        description = "Number of kills in the part kills. Default: ${DEFAULT-VALUE}.")
    private int kills;

    @QuickDefault("2s")
    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "20s", converter = Duration.class,
        description = "Duration of each system's warm-up load; in the part rate, its limit. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @QuickDefault("2s")
    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "5s", converter = Duration.class,
        description = "Duration of each measurement in the parts lag, frozen and rate. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Override
    protected boolean runsByDefault(final String part, final boolean isQuick)
    {
        return !isQuick || "swap".equals(part) || "lag".equals(part);
    }

    @Override
    protected double startSeconds(final List<String> parts)
    {
        final int fills = parts.size() + (parts.contains("frozen") ? 1 : 0) - (parts.contains("cluster") ? 1 : 0);

        return super.startSeconds(parts) + fills * (THIRD_NODE_SECONDS + journalMegabytes / FILL_MEGABYTES_PER_SECOND);
    }

    @Override
    protected int measure(final Findings found) throws RunException, InterruptedException
    {
        checkOptions();
        try (ReplicaNetwork network = new ReplicaNetwork(HostLink.DEFAULT_MTU))
        {
            final String reason = network.createNamespaces();
            if (null != reason)
            {
                throw new RunException(ExitCodes.PRECONDITION, reason);
            }

            // The clients in this process run on the first host. A thread cannot return from there, so it is a new one.
            final FutureTask<Integer> task = new FutureTask<>(() -> measureOnFirstHost(found, network));
            new Thread(task, "bench-followers").start();
            try
            {
                return task.get();
            }
            catch (final ExecutionException ex)
            {
                LangUtil.rethrowUnchecked(ex.getCause());
                throw new IllegalStateException(ex);
            }
            finally
            {
                task.cancel(true);
            }
        }
    }

    private void checkOptions()
    {
        if (0 == warmup.ns() || 0 == duration.ns() || kills < 1)
        {
            throw new LoadException("--warmup, --duration and --kills must be greater than 0");
        }

        if (journalMegabytes < 0)
        {
            throw new LoadException("--journal-mb must be 0 or more, but is " + journalMegabytes);
        }

        if (timeout.ns() < TIMEOUT_NS_MIN || timeout.ns() > TIMEOUT_NS_MAX)
        {
            throw new LoadException("--timeout must be from 300ms to 10s, but is " + timeout);
        }
    }

    private int measureOnFirstHost(final Findings found, final ReplicaNetwork network)
        throws RunException, IOException, InterruptedException
    {
        network.hosts().enter(0);
        final List<Part<Trio>> parts = List.of(
            new KillPart("swap", 1, 0, timeout, warmup),
            new KillPart("markets", Goals.MANY_MARKETS, 0, timeout, warmup),
            new KillPart("kills", 1, kills, timeout, warmup),
            new LagPart(warmup, duration),
            new FrozenPart(warmup, duration),
            new RatePart(new ClusterComparison(network, FollowerGoals.CLUSTER_LEVEL, warmup, duration)),
            new ClusterPausePart(timeout, warmup));
        final List<String> conditions =
            List.of(Goals.LINK + "=" + network.text(), "journal=" + journalMegabytes + " MB", "failure timeout=" + timeout);
        found.describe(Goals.BELAY, system.settings("wait", 1).with(conditions).describe(), warmup + " in each part");

        return measureParts(found, parts,
            (cluster, settings) -> new Trio(network, cluster, settings.withMarkets(1), journalMegabytes * 1_000_000L));
    }
}
