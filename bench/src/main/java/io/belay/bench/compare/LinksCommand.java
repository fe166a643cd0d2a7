package io.belay.bench.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunSecrets;
import io.belay.bench.result.Goals;
import io.belay.bench.result.LinkGoals;
import io.belay.bench.run.BenchOutput;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.SystemOptions;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;
import io.belay.driver.SecretFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Measures what sealed links cost.
 */
@Command(
    name = "links",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Measures Belay with plain links, with sealed ones, and with sealed ones under 50,000 foreign datagrams a " +
        "second: all up at once, and loaded in turn. With the profile frugal each node has its driver inside, unless a node " +
        "option says belay.driver.embedded=false.",
    footerHeading = "%nExit codes:%n",
    footer = {
        "  0 every `must` was met, 1 one was missed or could not be measured, 2 usage,",
        "  6 cannot run here, 70 a defect."
    })
public final class LinksCommand implements Callable<Integer>
{
    private static final int BYTES = 256;
    private static final int IN_FLIGHT = 256;
    private static final double RATE = 5000;

    @Option(names = "--rounds", paramLabel = "N", defaultValue = "9", description = "Default: ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "10s", converter = Duration.class,
        description = "Load on each system at first, so that the JVMs have compiled. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "2s", converter = Duration.class,
        description = "Of each measurement. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Mixin
    private SystemOptions system;

    @Mixin
    private BenchOutput output;

    @Override
    public Integer call() throws IOException, InterruptedException
    {
        return output.run(false, this::measure);
    }

    private int measure(final Findings found) throws RunException, IOException, InterruptedException
    {
        Comparison.requireFigures(rounds, warmup, duration);
        RunDirectories.requireEmpty(found.directory());
        final List<LoadPlan> open = List.of(
            LoadPlan.closed(IN_FLIGHT / 4, BYTES, warmup.ns(), 0),
            LoadPlan.openWarmup(BYTES, warmup.ns() / 3),
            LoadPlan.open(RATE, BYTES, duration.ns() / 4, duration.ns()));
        final List<LoadPlan> both = new ArrayList<>(open);
        both.add(LoadPlan.closed(IN_FLIGHT, BYTES, duration.ns() / 4, duration.ns() / 2));
        final Comparison comparison = new Comparison(found);
        comparison.run(List.of(
            Contenders.belay(Goals.BELAY, settings(), both), sealed(LinkGoals.SEALED, both), sealed(LinkGoals.FLOODED, open)),
            1, rounds);

        return comparison.end(found.file(system.profile(), rounds, false, LinkGoals.rows(found.measurements())), output);
    }

    private BelaySettings settings()
    {
        return system.settings("wait", 1).advised();
    }

    private Contender sealed(final String name, final List<LoadPlan> plans)
    {
        return new Contender(name, plans, (site, round) ->
        {
            final RunSecrets secrets = new RunSecrets(site.directories(), "secret", SecretFile.newSecret());
            final LoadedSystem sealed =
                new BelaySystem(site, settings().with(secrets.nodeLines())).load(name, round, plans, null);

            return LinkGoals.FLOODED.equals(name) ? new Flood(sealed, site.ownerAddress(), secrets.keyring()) : sealed;
        });
    }
}
