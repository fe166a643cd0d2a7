package io.belay.bench.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;

import io.belay.bench.floor.PeerCommand;
import io.belay.bench.load.LoadException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.Goals;
import io.belay.bench.run.BenchOutput;
import io.belay.bench.run.Findings;
import io.belay.bench.run.SystemOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Belay, the floor and the peers in one run.
 */
@Command(
    name = "compare",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Measures Belay beside the floor of this machine (disk, network, shared memory), Aeron's echo, a bare " +
        "pair of Java processes, Aeron Cluster and BookKeeper: all up at once on one disk, and loaded in turn. With the " +
        "profile frugal each node has its driver inside, unless a node option says belay.driver.embedded=false.",
    footerHeading = "%nExit codes:%n",
    footer = {
        "  0 every `must` was met, 1 one was missed or could not be measured, 2 usage,",
        "  6 cannot run here, 70 a defect."
    })
public final class CompareCommand implements Callable<Integer>
{
    private static final long WINDOW_NS = 1_300_000_000L;
    private static final long QUICK_WINDOW_NS = 700_000_000L;
    private static final int QUICK_ROUNDS = 1;

    @Option(names = "--rounds", paramLabel = "N", description = "Default: 5, with --quick 1.")
    private int rounds;

    @Option(names = "--quick", description = "One round of short windows: for a look, in less than two minutes.")
    private boolean isQuick;

    @Option(names = "--in-flight", paramLabel = "N,N", split = ",", defaultValue = "1,64,256",
        description = "Requests that await their answer in the closed loops. Default: ${DEFAULT-VALUE}.")
    private List<Integer> inFlight;

    @Option(names = "--sizes", paramLabel = "N,N", split = ",", defaultValue = "256",
        description = "Bytes of a frame; the first is for all, further ones for Belay. Default: ${DEFAULT-VALUE}.")
    private List<Integer> sizes;

    @Option(names = "--cluster-levels", paramLabel = "N,N", split = ",", defaultValue = "0,1",
        description = "Levels of file sync of Aeron Cluster: 0 none, 1 data, 2 data and metadata, which stalls for " +
            "seconds on some disks. Default: ${DEFAULT-VALUE}.")
    private List<Integer> clusterLevels;

    @Option(names = "--only", paramLabel = "NAME,NAME", split = ",",
        description = "Measures only these, such as belay,floor-disk,nio-pair.")
    private List<String> only = new ArrayList<>();

    @Option(names = "--client-idle", paramLabel = "NAME", defaultValue = "wait",
        description = "What Belay's client does while it waits: wait (as the nodes do), yield, adaptive or spin. " +
            "Default: ${DEFAULT-VALUE}.")
    private String clientIdle;

    @Mixin
    private SystemOptions system;

    @Option(names = "--variant", paramLabel = "KEY=VALUE",
        description = "Measures a second Belay with this line in its nodes' configuration, and says what that changes; may be " +
            "repeated.")
    private List<String> variant = new ArrayList<>();

    @Option(names = "--seed", paramLabel = "N", description = "Of the order in the first round. Default: chosen, and printed.")
    private Long seed;

    @Mixin
    private BenchOutput output;

    @Override
    public Integer call() throws IOException, InterruptedException
    {
        return output.run(false, this::measure);
    }

    private int measure(final Findings found) throws IOException, InterruptedException
    {
        final int count = 0 != rounds ? rounds : isQuick ? QUICK_ROUNDS : 5;
        final long chosenSeed = null == seed ? System.nanoTime() & 0xFFFF_FFFFL : seed;
        final List<Contender> contenders = contenders();
        found.screen().line(String.format(Locale.ROOT, "%d systems, %d rounds, seed %d, in %s",
            contenders.size(), count, chosenSeed, found.directory()));
        final Comparison comparison = new Comparison(found);
        for (final Contender each : contenders.stream().filter(Contenders::isRestless).toList())
        {
            comparison.run(List.of(each), 1, count);
        }

        contenders.removeIf(Contenders::isRestless);
        Collections.shuffle(contenders, new Random(chosenSeed));
        comparison.run(contenders, 1, count);
        found.revise(FloorSum::added);
        VariantRatios.lines(found.measurements()).forEach(found.screen()::line);
        final List<Goal> goals = new Goals(found.measurements(), found.figures()).rows();

        return comparison.end(found.file(system.profile(), count, isQuick, goals), output);
    }

    private List<Contender> contenders()
    {
        final Contenders contenders =
            new Contenders(system.settings(clientIdle, 1).advised(), sizes, inFlight, isQuick ? QUICK_WINDOW_NS : WINDOW_NS);
        final List<Contender> all = contenders.all(clusterLevels);
        for (final String name : only)
        {
            if (all.stream().noneMatch((each) -> each.name().equals(name)))
            {
                throw new LoadException("--only: there is no '" + name + "'; there are " +
                    String.join(", ", all.stream().map(Contender::name).toList()));
            }
        }

        all.removeIf((each) -> !only.isEmpty() && !only.contains(each.name()));
        if (all.stream().anyMatch(Contenders::isPeer))
        {
            PeerCommand.jar(); // Refuses before anything is measured.
        }

        if (!variant.isEmpty())
        {
            all.add(contenders.variant(variant));
        }

        return all;
    }
}
