package io.belay.bench.watch;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.ChildMain;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.ProcFiles;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.Goals;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.WatchGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.support.child.ChildProcess;
import org.agrona.SystemUtil;

import static io.belay.bench.process.LocalCluster.OWNER;

/**
 * Measures append latency on one pair of nodes, with and without {@code belay metrics} running for the owner. That process is
 * restarted for each measurement.
 */
record MetricsPart(int markets, long warmupNs, long windowNs) implements Part<MonitoredPair>
{
    static final String NAME = "metrics";

    private static final int BYTES = 256;
    private static final double APPENDS_PER_SECOND = 5000;
    private static final int WARMUP_SCRAPES = 20;
    private static final long READY_NS = TimeUnit.MINUTES.toNanos(2);

    @Override
    public String name()
    {
        return NAME;
    }

    /** Estimates the duration. Each round consists of two measurements and a start of {@code belay metrics}. */
    @Override
    public double seconds(final int rounds)
    {
        return (warmupNs + warmupNs / 3.0) / 1e9 + rounds * (2.25 * windowNs / 1e9 + 5);
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return WatchGoals.metrics(found.results(), markets);
    }

    @Override
    public void measure(final MonitoredPair machines, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final MonitoredPair pair = machines.withMarkets(markets);
        final LoadPlan plan = LoadPlan.open(APPENDS_PER_SECOND, BYTES, windowNs / 8, windowNs).over(markets);
        // This load has a measurement window, so that allocations are sampled here rather than while latencies are measured.
        final LoadPlan closed = LoadPlan.closed(64, BYTES, 0, warmupNs).over(markets);
        final LoadPlan open = LoadPlan.openWarmup(BYTES, warmupNs / 3).over(markets);
        final String warmUp = SystemUtil.formatDuration(warmupNs) + " of " + closed.text() + "; " +
            LoadPlan.warmUp(List.of(open, plan));
        notes.found().describe(Goals.BELAY, pair.settings().describe(), warmUp);
        notes.found().describe(WatchGoals.SCRAPED, pair.settings().describe(), warmUp + "; " + WARMUP_SCRAPES + " scrapes");

        final LoadedSystem load = pair.start().load(Goals.BELAY, 1, List.of(closed, open, plan), null);
        load.run(closed);
        load.run(open);
        for (int round = 1; round <= rounds; round++)
        {
            for (final boolean isScraped : List.of(0 == round % 2, 1 == round % 2))
            {
                final Measurement found = isScraped ? scraped(pair.cluster(), notes, load, plan, round) : load.run(plan);
                notes.found().add(found.inRound(round));
            }
        }
    }

    private Measurement scraped(
        final LocalCluster cluster, final PartRecorder notes, final LoadedSystem load, final LoadPlan plan, final int round)
        throws RunException, IOException, InterruptedException
    {
        final List<String> command =
            List.of("metrics", "--config", cluster.file(OWNER).toString(), "--listen", "127.0.0.1:0");
        try (ChildProcess metrics = cluster.processes().startMonitoring("metrics", command);
            Scraper scraper = new Scraper(cluster.processes().awaitLine(metrics, ChildMain.READY + "metrics url=", READY_NS)))
        {
            scraper.requireMarkets(markets);
            final double idleMs = scraper.scrapeBackToBack(WARMUP_SCRAPES);
            scraper.begin();
            final Measurement measurement = load.run(plan);
            notes.figure(WatchGoals.SCRAPE, round, scraper.end(), "ms", "/metrics under that load, median");
            notes.figure("metrics.idle", round, idleMs, "ms", "/metrics without load, median");
            final long residentBytes = ProcFiles.residentBytes(metrics.pid());
            cluster.processes().requireAlive(metrics);
            if (residentBytes > 0)
            {
                notes.figure(WatchGoals.MEMORY, round, residentBytes / 1e6, "MB", "belay metrics, resident");
            }

            return measurement.ofSystem(WatchGoals.SCRAPED);
        }
    }
}
