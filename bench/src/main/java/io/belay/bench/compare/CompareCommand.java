package io.belay.bench.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;

import io.belay.bench.floor.PeerCommand;
import io.belay.bench.load.LoadException;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Goals;
import io.belay.bench.result.PerRound;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.GoalBenchmark;
import io.belay.bench.run.QuickDefault;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code belay bench compare} command: measures Belay, the machine's floor and the peer systems in one run.
 */
@Command(
    name = "compare",
    description = "Measures Belay in its default configuration beside the floor of this machine (disk, network, shared " +
        "memory), Aeron's echo, two bare pairs of Java processes, Aeron Cluster, BookKeeper and an earlier build. Each " +
        "system is warmed until its JIT compilers are idle. They are then loaded in turn, while the others are stopped.")
public final class CompareCommand extends GoalBenchmark
{
    private static final int ROUNDS = 10;
    private static final int QUICK_ROUNDS = 1;

    @Option(names = "--core", description = "Measures only the systems and loads that the goals need.")
    private boolean isCore;

    @Option(names = "--baseline", paramLabel = "DIR",
        description = "Another build of Belay to compare with. In a git clone, scripts/baseline builds the last release " +
            "and prints its directory.")
    private Path baseline;

    @QuickDefault("" + QUICK_ROUNDS)
    @Option(names = "--rounds", paramLabel = "N", defaultValue = "" + ROUNDS, description = "Default: ${DEFAULT-VALUE}.")
    private int rounds;

    @QuickDefault("300ms")
    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "90s", converter = Duration.class,
        description = "Time limit of each system's warm-up. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @QuickDefault("200ms")
    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "800ms", converter = Duration.class,
        description = "Length of each measurement; at least 1.2s in open loops. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @QuickDefault("5000")
    @Option(names = "--rates", paramLabel = "N,N", split = ",", defaultValue = "5000,1000",
        description = "Requests per second in the open loops; 0 for none. Default: ${DEFAULT-VALUE}.")
    private List<Integer> rates;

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
        description = "Measures only these, such as belay,floor-disk,nio-pair. Default: all, but with --quick not " +
            "belay-held, aeron-echo and bookkeeper.")
    private List<String> only = new ArrayList<>();

    @Option(names = "--client-idle", paramLabel = "NAME", defaultValue = "wait",
        description = "What Belay's client does while it waits: wait (as the nodes do), yield, adaptive or spin. " +
            "Default: ${DEFAULT-VALUE}.")
    private String clientIdle;

    @Option(names = "--variant", paramLabel = "KEY=VALUE",
        description = "Measures a second Belay with this line in its nodes' configuration, and says what that changes; may be " +
            "repeated.")
    private List<String> variant = new ArrayList<>();

    @Option(names = "--seed", paramLabel = "N", description = "Of the order in the first round. Default: chosen, and printed.")
    private Long seed;

    @Override
    protected int measure(final Findings found) throws IOException, InterruptedException
    {
        if (0 == rounds) // As in earlier releases, 0 selects the default.
        {
            rounds = found.isQuick() ? QUICK_ROUNDS : ROUNDS;
        }

        Comparison.requireFigures(rounds, warmup, duration);
        final long chosenSeed = null == seed ? System.nanoTime() & 0xFFFF_FFFFL : seed;
        final List<Contender> contenders = contenders(found.isQuick());
        final Comparison comparison = new Comparison(found, warmup.ns());
        found.announce(comparison.seconds(contenders, rounds));
        found.screen().line(String.format(Locale.ROOT, "%d systems, %d rounds, seed %d, in %s",
            contenders.size(), rounds, chosenSeed, found.directory()));
        Collections.shuffle(contenders, new Random(chosenSeed));
        comparison.run(contenders, 1, rounds);
        found.revise(FloorSum::added);
        VariantRatios.lines(found.results()).forEach(found.screen()::line);
        List.of(Goals.HELD_P50, Goals.SWITCHES, Goals.IDLE_CPU).forEach((name) -> showMedian(found, name));

        return conclude(found, rounds, new Goals(found.results()).rows());
    }

    /** Prints the median of a metric that has no row in the table of goals. */
    private static void showMedian(final Findings found, final String name)
    {
        final List<Figure> figures =
            found.results().figures().stream().filter((each) -> name.equals(each.name())).toList();
        if (!figures.isEmpty())
        {
            found.screen().line(String.format(Locale.ROOT, "%s, median of the rounds: %,.3f %s",
                name, PerRound.median(figures, Figure::value), figures.get(0).unit()));
        }
    }

    private List<Contender> contenders(final boolean isQuick)
    {
        final Contenders contenders =
            new Contenders(system.settings(clientIdle, 1), new Loads(sizes, inFlight, rates, duration.ns()), isCore);
        final List<Contender> all = contenders.all(clusterLevels);
        if (null != baseline)
        {
            all.addAll(contenders.of(Baseline.in(baseline)));
        }

        all.removeIf((each) -> each.plans().isEmpty());
        for (final String name : only)
        {
            if (null == baseline && Contenders.BASELINE_SYSTEMS.contains(name))
            {
                throw new LoadException("--only: '" + name + "' needs --baseline DIR");
            }

            if (all.stream().noneMatch((each) -> each.name().equals(name)))
            {
                throw new LoadException("--only: there is no '" + name + "'; there are " +
                    String.join(", ", all.stream().map(Contender::name).toList()));
            }
        }

        all.removeIf((each) ->
            only.isEmpty() ? isQuick && Contenders.SYSTEMS_NOT_IN_QUICK_RUN.contains(each.name()) : !only.contains(each.name()));
        if (all.stream().anyMatch(Contenders::isPeer))
        {
            PeerCommand.jar(); // Fails early if the peers are not built.
        }

        if (!variant.isEmpty())
        {
            all.add(contenders.variant(variant));
        }

        return all;
    }
}
