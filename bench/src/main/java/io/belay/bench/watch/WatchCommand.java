package io.belay.bench.watch;

import java.io.IOException;
import java.util.List;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.RunException;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartsBenchmark;
import io.belay.bench.run.QuickDefault;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the overhead of {@code belay metrics}, and how soon {@code belay cluster status} shows a failure.
 */
@Command(
    name = "watch",
    description = {
        "Measures 'belay metrics' and 'belay cluster status' against real pairs of nodes.",
        "metrics: append latency at 5,000 appends per second across all markets while the owner's metrics are scraped every " +
            "second, compared with no metrics process. Also reports the scrape time and the memory of that process.",
        "kill: time from kill -9 of a node with two markets until 'cluster status --watch' shows the node as down."})
public final class WatchCommand extends PartsBenchmark
{
    @Option(names = "--markets", paramLabel = "N", defaultValue = "1000",
        description = "Number of markets in the metrics part. Default: ${DEFAULT-VALUE}.")
    private int markets;

    @QuickDefault("4s")
    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "10s", converter = Duration.class,
        description = "Duration of the JVM warm-up load in the metrics part. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @QuickDefault("2s")
    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "6s", converter = Duration.class,
        description = "Duration of each measurement in the metrics part. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Override
    protected int measure(final Findings found) throws RunException, IOException, InterruptedException
    {
        if (markets < 1 || 0 == warmup.ns() || 0 == duration.ns())
        {
            throw new LoadException("--markets, --warmup and --duration must be greater than 0");
        }

        final List<Part<MonitoredPair>> parts = List.of(new MetricsPart(markets, warmup.ns(), duration.ns()), new KillPart());

        return measureParts(found, parts, (cluster, settings) -> new MonitoredPair(cluster, settings.advised()));
    }
}
