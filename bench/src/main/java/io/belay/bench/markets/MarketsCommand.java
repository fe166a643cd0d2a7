package io.belay.bench.markets;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goals;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.PartsBenchmark;
import io.belay.bench.run.QuickDefault;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.List;

/** Measures the creation and deletion of markets on a running pair. */
@Command(
    name = "markets",
    description = {
        "Measures the cost of creating and deleting markets. An owner and a standby run on loopback.",
        "create: the time from a creation through the API to the first acknowledgement at W=2, for single markets and for " +
            "1,000 at once; and meanwhile the epoch and the latency of another market with 5,000 appends per second.",
        "churn: the owner's memory and start time after many creations and deletions, compared with a pair that had none. " +
            "Needs Linux, and the jcmd of a JDK."})
public final class MarketsCommand extends PartsBenchmark
{
    @QuickDefault("10")
    @Option(names = "--singles", paramLabel = "N", defaultValue = "100",
        description = "Number of single creations in each round of the part create, up to 1000. Default: ${DEFAULT-VALUE}.")
    private int singles;

    @QuickDefault("2000")
    @Option(names = "--churn", paramLabel = "N", defaultValue = "100000",
        description = "Number of markets that the part churn creates and deletes, 1,000 at a time. Default: ${DEFAULT-VALUE}.")
    private int churn;

    @QuickDefault("2s")
    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "20s", converter = Duration.class,
        description = "Duration of the other market's load before the first creation. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @QuickDefault("2s")
    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "5s", converter = Duration.class,
        description = "Duration of each measurement without creations. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Override
    protected int measure(final Findings found) throws RunException, IOException, InterruptedException
    {
        if (0 == warmup.ns() || 0 == duration.ns() || churn < 1)
        {
            throw new LoadException("--warmup, --duration and --churn must be greater than 0");
        }

        if (singles < 1 || singles > Goals.MANY_MARKETS)
        {
            throw new LoadException("--singles must be from 1 to " + Goals.MANY_MARKETS + ", but is " + singles);
        }

        found.describe(Goals.BELAY, system.settings("wait", 1).describe(), warmup + " and one round, in the part create");

        return measureParts(found, List.of(new CreatePart(singles, warmup, duration), new ChurnPart(churn)), DynamicPair::new);
    }
}
