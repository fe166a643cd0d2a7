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
        "Measures 'belay metrics' and 'belay cluster status' beside real pairs of nodes.",
        "metrics: 5,000 appends a second over all markets while the owner's metrics are scraped each second, against no such " +
            "process; the time of those scrapes, and the memory of the process.",
        "kill: from kill -9 of a node with two markets to its row in 'cluster status --watch'."})
public final class WatchCommand extends PartsBenchmark
{
    @Option(names = "--markets", paramLabel = "N", defaultValue = "1000",
        description = "metrics: how many there are. Default: ${DEFAULT-VALUE}.")
    private int markets;

    @QuickDefault("4s")
    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "10s", converter = Duration.class,
        description = "metrics: load at first, so that the JVMs have compiled. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @QuickDefault("2s")
    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "6s", converter = Duration.class,
        description = "metrics: of each measurement. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Override
    protected int measure(final Findings found) throws RunException, IOException, InterruptedException
    {
        if (markets < 1 || 0 == warmup.ns() || 0 == duration.ns())
        {
            throw new LoadException("--markets, --warmup and --duration must be above 0");
        }

        final List<Part<Pair>> parts = List.of(new MetricsPart(markets, warmup.ns(), duration.ns()), new KillPart());

        return measureParts(found, parts, (site, settings) -> new Pair(site, settings.advised()));
    }
}
