package io.belay.bench.change;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.belay.bench.audit.Violations;
import io.belay.bench.audit.Violations.Kind;
import io.belay.bench.floor.DiskSpaceCheck;
import io.belay.bench.floor.PeerCommand;
import io.belay.bench.load.ChildResult;
import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.LoadException;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.result.ChangeGoals;
import io.belay.bench.result.FollowerGoals;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.QuickDefault;
import io.belay.bench.run.SystemOptions;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Option;

/**
 * The part of the benchmark that needs no operator: automatic failovers of Belay, the same number of Aeron Cluster failovers for
 * comparison, rolling restarts, and short pauses of the owner that must not cause a failover.
 */
final class FailoverPart
{
    private static final int RATE = 1_000;
    private static final int APPENDS_MAX = 20_000_000;
    /** An upper bound for one failover or restart, including the return of the stopped node. */
    private static final int SECONDS_EACH = 60;
    /** Progress is printed after this many failovers. Each takes several seconds, including the return of the killed node. */
    private static final int PROGRESS_INTERVAL = 10;
    private static final long CLUSTER_FAILOVER_MS_MAX = 90_000;
    private static final int CLUSTER_BYTES = 256;
    private static final long CLUSTER_FREE_BYTES = 4L << 30;
    /** The key of the setting in which the Aeron Cluster process reports why it completed fewer failovers than requested. */
    private static final String ENDED_EARLY = "ended early";
    private static final double NS_PER_MS = 1e6;
    /** Typical times, for the estimate. A failover counts for Belay and Aeron Cluster together, a restart for both nodes. */
    private static final double START_SECONDS = 25;
    private static final double FAILOVER_SECONDS = 12;
    private static final double RESTART_SECONDS = 8;

    @QuickDefault("2")
    @Option(names = "--failovers", paramLabel = "N", defaultValue = "20",
        description = "Number of automatic failovers, each after a kill -9 of the owner at 1,000 appends/s. If bench/peers is " +
            "built, the same number is measured for Aeron Cluster. Default: ${DEFAULT-VALUE}.")
    private int count;

    @Option(names = "--restarts", paramLabel = "N", defaultValue = "0",
        description = "Restarts each of the two nodes N times in turn, with SIGTERM as a service manager does, at 1,000 " +
            "appends/s. Default: ${DEFAULT-VALUE}.")
    private int restarts;

    @Option(names = "--pressure", paramLabel = "TIME", converter = Duration.class,
        description = "Saturates all CPUs for this long, repeatedly pauses the owner for slightly less than the failover " +
            "timeout, and counts spurious failovers. Default: off.")
    private Duration pressure;

    /** Rejects invalid options. */
    void check()
    {
        if (count < 0)
        {
            throw new LoadException("--failovers must be 0 or more, but is " + count);
        }
    }

    /** Returns the estimated duration of this part in seconds. */
    double seconds(final Duration warmup)
    {
        final double work = count * FAILOVER_SECONDS + restarts * RESTART_SECONDS + (null == pressure ? 0 : pressure.seconds());

        return 0 == work ? 0 : START_SECONDS + warmup.seconds() + work;
    }

    /** Returns the description of Belay's settings for the result file. */
    static String conditions()
    {
        return RATE + " appends a second, belay.market.failover.after=" + FailoverRun.FAILOVER_TIMEOUT_MS + "ms";
    }

    /** Runs Belay's measurements. Returns whether both journals passed the audit against the acknowledgements. */
    boolean measureBelay(final Findings found, final SystemOptions system, final Duration warmup, final boolean keepsJournals)
        throws RunException, IOException, InterruptedException
    {
        if (0 == count && 0 == restarts && null == pressure)
        {
            return true;
        }

        final ChangeMetrics metrics = new ChangeMetrics(found);
        // Keep the journals for diagnosis until they have passed the audit.
        try (LocalCluster cluster = new LocalCluster(found.directory().resolve("failovers"), true);
            FailoverRun run = new FailoverRun(cluster, appendsMax()))
        {
            run.start(system.profile(), system.nodeOptions(), RATE);
            run.warmUp(warmup.ns());
            failOver(run, metrics);
            restart(run, metrics);
            measureCpuPressure(run, metrics);
            final Violations violations = run.audit();
            if (run.unplannedChanges() > 0)
            {
                metrics.line("WARNING unplanned failovers: " + run.unplannedChanges() + ". This machine is too busy for a " +
                    "failover timeout of " + FailoverRun.FAILOVER_TIMEOUT_MS + " ms, so the figures are not representative");
            }

            metrics.count(ChangeGoals.LOST, "acknowledged appends missing from a journal", violations.count(Kind.LOST));
            metrics.count(ChangeGoals.DOUBLED, "appends duplicated in a journal", violations.count(Kind.DOUBLED));
            metrics.line(String.format(Locale.ROOT, "%,d appends acknowledged, audit of both journals: %s",
                run.durable(), violations.isEmpty() ? "no violations" : System.lineSeparator() + violations));
            cluster.keep(keepsJournals || !violations.isEmpty());

            return violations.isEmpty();
        }
    }

    private int appendsMax()
    {
        final long seconds =
            (count + 2L * restarts + 1) * SECONDS_EACH + (null == pressure ? 0 : 4 * pressure.ns() / 1_000_000_000L);

        return (int)Math.min(APPENDS_MAX, seconds * RATE);
    }

    private void failOver(final FailoverRun run, final ChangeMetrics metrics) throws RunException, InterruptedException
    {
        final Histogram gaps = ChangeMetrics.newTimes();
        try
        {
            for (int i = 1; i <= count; i++)
            {
                gaps.recordValue(run.failOver());
                if (i < count && 0 == i % PROGRESS_INTERVAL)
                {
                    metrics.line(String.format(Locale.ROOT, "  %d of %d failovers, the longest took %.0f ms", i, count,
                        gaps.getMaxValue() / NS_PER_MS));
                }
            }
        }
        finally
        {
            if (gaps.getTotalCount() > 0) // Report the completed failovers even if a later one failed.
            {
                metrics.times(ChangeGoals.FAILOVER,
                    "failover: from the old owner's last acknowledgement to the new owner's first", gaps);
            }
        }
    }

    private void restart(final FailoverRun run, final ChangeMetrics metrics) throws RunException, InterruptedException
    {
        final Histogram pauses = ChangeMetrics.newTimes();
        final Histogram longest = ChangeMetrics.newTimes();
        final Histogram ends = ChangeMetrics.newTimes();
        final Histogram pairs = ChangeMetrics.newTimes();
        for (int i = 0; i < 2 * restarts; i++)
        {
            final FailoverRun.Restart found = run.restart(0 == i % 2);
            pauses.recordValue(found.pauseNs());
            longest.recordValue(found.longestNs());
            ends.recordValue(found.endNs());
            pairs.recordValue(found.pairNs());
        }

        if (restarts > 0)
        {
            metrics.times(ChangeGoals.RESTART, "planned restart: longest pause between two terms", pauses);
            metrics.times(ChangeGoals.RESTART + ".any",
                "planned restart: longest gap between acknowledgements, including the JVM's start", longest);
            metrics.times(ChangeGoals.RESTART + ".end", "planned restart: from SIGTERM until the process has exited", ends);
            metrics.times(ChangeGoals.RESTART + ".pair", "planned restart: from SIGTERM until the original owner is back at W=2",
                pairs);
        }
    }

    private void measureCpuPressure(final FailoverRun run, final ChangeMetrics metrics) throws RunException, InterruptedException
    {
        if (null == pressure)
        {
            return;
        }

        final FailoverRun.PressureResult found = run.pauseOwnerUnderPressure(pressure.ns());
        metrics.count(ChangeGoals.FALSE_FAILOVERS, "spurious failovers under CPU saturation", found.failovers());
        metrics.line(String.format(Locale.ROOT,
            "  in %s: %d pauses of the owner, the longest %.0f ms; %d ran too long and caused %d legitimate failovers", pressure,
            found.pauses(), found.longestNs() / NS_PER_MS, found.tooLong(), found.caused()));
    }

    void measureCluster(final Findings found) throws InterruptedException
    {
        if (0 == count)
        {
            return;
        }

        final ChangeMetrics metrics = new ChangeMetrics(found);
        try (LocalCluster cluster = new LocalCluster(found.directory().resolve("aeron-cluster"), false))
        {
            final ChildResult result = failClusterOver(cluster.processes());
            final Histogram gaps = ChangeMetrics.newTimes();
            result.figures().forEach((each) -> gaps.recordValue((long)(each.value() * NS_PER_MS)));
            metrics.times(ChangeGoals.CLUSTER,
                "Aeron Cluster: from the old leader's last response to the new leader's first", gaps);
            found.describe(ChangeGoals.CLUSTER, result.settings());
            if (result.figures().size() < count)
            {
                metrics.line("  Aeron Cluster failed before the last failover: " + result.settings().get(ENDED_EARLY));
            }
        }
        catch (final LoadException | RunException ex)
        {
            metrics.line("Aeron Cluster is skipped: " + ex.getMessage());
        }
    }

    /**
     * Kills the Aeron Cluster leader repeatedly, as Belay's owner is killed and with the same timeout and JVM defaults. The
     * result has one measurement per failover.
     */
    private ChildResult failClusterOver(final RunProcesses processes) throws RunException, InterruptedException
    {
        final JavaCommand java = JavaCommand.ofThisProcess().with(
            List.of("-D" + FollowerGoals.CLUSTER_TIMEOUT_PROPERTY + "=" + FailoverRun.FAILOVER_TIMEOUT_MS),
            PeerCommand.jar().toString());
        final ChildSpec spec = processes.spec(ChangeGoals.CLUSTER, 1, "adaptive", CLUSTER_BYTES,
            Map.of("failovers", Integer.toString(count), "rate", Integer.toString(RATE)));
        DiskSpaceCheck.require(Path.of(spec.data()), CLUSTER_FREE_BYTES);

        return processes.result(processes.startWithArgument(ChangeGoals.CLUSTER, java.with(List.of()), spec), ChildResult.class,
            TimeUnit.MILLISECONDS.toNanos((count + 1) * CLUSTER_FAILOVER_MS_MAX));
    }
}
