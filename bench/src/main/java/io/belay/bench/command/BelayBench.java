package io.belay.bench.command;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.Callable;

import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.QuietDisk;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Measurement;
import io.belay.bench.run.BenchOutput;
import io.belay.bench.run.Findings;
import io.belay.bench.system.BelaySystem;
import io.belay.bench.system.Site;
import io.belay.node.cli.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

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

    @Mixin
    BenchOptions options;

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
        found.describe(SYSTEM, options.settings().describe(), LoadPlan.warmUp(plans));
        for (int round = 1; round <= options.rounds; round++)
        {
            new QuietDisk().await(Files.createDirectories(found.directory()));
            try (Site site = new Site(found.directory().resolve("round-" + round), options.keep))
            {
                found.add(new BelaySystem(site, options.settings()).load(SYSTEM, round, plans));
            }
        }

        output.write(found.file(options.system.profile(), options.rounds, false, List.of()));

        return found.measurements().stream().allMatch(Measurement::valid) ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    LoadPlan warmup()
    {
        return LoadPlan.closed(64, options.bytes, options.warmup.ns(), 0).over(options.markets);
    }

    LoadPlan openWarmup()
    {
        return LoadPlan.openWarmup(options.bytes, options.warmup.ns() / 2).over(options.markets);
    }
}
