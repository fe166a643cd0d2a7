package io.belay.bench.command;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.Callable;

import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.QuietDisk;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Measurement;
import io.belay.bench.run.BenchOutput;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.SystemOptions;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;
import io.belay.bench.system.Site;
import io.belay.node.cli.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * A benchmark of Belay alone, round by round, each with new processes and empty journals.
 */
@Command(footer = {
    "",
    "Times are from when an append was due, or sent in a closed loop, to its",
    "acknowledgement from two disks. 'cores' is the processor time of driver,",
    "nodes and load together, 'foreign cpu' what others took of the machine.",
    "Stages: 'own journal' and 'standby' last until the owner knows that the",
    "append is on its own disk, and on the other one."
})
abstract class BelayBench implements Callable<Integer>
{
    private static final String SYSTEM = "belay";

    @Option(names = "--bytes", paramLabel = "N", defaultValue = "256",
        description = "Length of each frame's payload. Default: ${DEFAULT-VALUE}.")
    int bytes;

    @Option(names = "--markets", paramLabel = "N", defaultValue = "1",
        description = "Markets, which the frames go to in turn. Default: ${DEFAULT-VALUE}.")
    int markets;

    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "12s", converter = Duration.class,
        description = "Load before each run's measurements, so that the JVMs have compiled. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "5s", converter = Duration.class,
        description = "Of each measurement. Default: ${DEFAULT-VALUE}.")
    Duration duration;

    @Option(names = "--rounds", paramLabel = "N", defaultValue = "1",
        description = "How often all is done again, with new processes. Default: ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(names = "--client-idle", paramLabel = "NAME", defaultValue = "wait",
        description = "What the client does while it waits: wait (as the nodes do), yield, adaptive or spin. " +
            "Default: ${DEFAULT-VALUE}.")
    private String clientIdle;

    @Mixin
    private SystemOptions system;

    @Option(names = "--keep", description = "Keeps the journals.")
    private boolean keep;

    @Mixin
    private BenchOutput output;

    /** What is run in each round, the warm-up first. */
    abstract List<LoadPlan> plans();

    @Override
    public Integer call() throws IOException, InterruptedException
    {
        return output.run(true, this::measure);
    }

    private int measure(final Findings found) throws RunException, IOException, InterruptedException
    {
        final List<LoadPlan> plans = plans();
        final BelaySettings settings = system.settings(clientIdle, markets);
        found.describe(SYSTEM, settings.describe(), LoadPlan.warmUp(plans));
        for (int round = 1; round <= rounds; round++)
        {
            new QuietDisk().await(Files.createDirectories(found.directory()));
            try (Site site = new Site(found.directory().resolve("round-" + round), keep))
            {
                final LoadedSystem belay = new BelaySystem(site, settings).load(SYSTEM, round, plans, null);
                found.measure(belay, plans);
                belay.end().figures().forEach(found::add);
            }
        }

        output.write(found.file(system.profile(), rounds, false, List.of()));

        return found.measurements().stream().allMatch(Measurement::valid) ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    LoadPlan warmup()
    {
        return LoadPlan.closed(64, bytes, warmup.ns(), 0).over(markets);
    }

    LoadPlan openWarmup()
    {
        return LoadPlan.openWarmup(bytes, warmup.ns() / 2).over(markets);
    }
}
