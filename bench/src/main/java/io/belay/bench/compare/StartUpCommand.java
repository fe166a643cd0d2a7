package io.belay.bench.compare;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goals;
import io.belay.bench.result.StartUpGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.GoalBenchmark;
import io.belay.bench.run.QuickDefault;
import io.belay.node.cli.ExitCodes;
import io.belay.support.child.ChildProcess;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code belay bench startup} command: measures how long short commands take. */
@Command(
    name = "startup",
    description = "Measures how long 'belay status' and 'belay append' take, from the start of the launcher script to its " +
        "exit. This build and a baseline take turns, and use the same pair of nodes. The targets refer to 0.3.0.")
public final class StartUpCommand extends GoalBenchmark
{
    private static final String MARKET = "BTC-USD";
    private static final long TIMEOUT_MS = 180_000;
    private static final long POLL_INTERVAL_MS = 50;
    private static final double ROUND_SECONDS = 4;

    @QuickDefault("2")
    @Option(names = "--rounds", paramLabel = "N", defaultValue = "10",
        description = "Number of rounds. Default: ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(names = "--baseline", paramLabel = "DIR", required = true,
        description = "Another build of Belay. In a git clone, scripts/baseline builds the last release.")
    private Path baseline;

    private record Build(String name, Path launcher)
    {
        /** Finds the launcher of a directory with {@code belay.jar}, which is either installed or part of a clone. */
        static Build in(final String name, final Path directory)
        {
            return Stream.of("bin/belay", "../../../scripts/belay").map(directory::resolve).filter(Files::isExecutable)
                .map((launcher) -> new Build(name, launcher.normalize())).findFirst()
                .orElseThrow(() -> new LoadException(directory + " has no launcher; use an unpacked release or a built clone"));
        }
    }

    @Override
    protected int measure(final Findings found) throws RunException, IOException, InterruptedException
    {
        if (rounds < 1)
        {
            throw new LoadException("--rounds must be at least 1");
        }

        final Path jar = Path.of(JavaCommand.ofThisProcess().classPath().split(File.pathSeparator, -1)[0]).toAbsolutePath();
        final List<Build> builds = new ArrayList<>(
            List.of(Build.in(Goals.BASELINE, Baseline.in(baseline).directory()), Build.in(Goals.BELAY, jar.getParent())));
        found.announce(Comparison.START_SECONDS + (rounds + 1) * ROUND_SECONDS);
        try (LocalCluster site = new LocalCluster(found.directory(), false))
        {
            site.prepare(system.profile(), List.of(MARKET), system.nodeOptions());
            site.start(LocalCluster.OWNER, LocalCluster.STANDBY);
            site.awaitLive(LocalCluster.OWNER, 2, POLL_INTERVAL_MS, TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS));
            final Path input = Files.writeString(site.directories().shared().resolve("input.txt"), "buy 100 at 42\n");
            for (int round = 0; round <= rounds; round++)
            {
                for (final List<String> command : commands(site))
                {
                    for (final Build build : builds)
                    {
                        final double elapsedMs = run(build, command, input);
                        if (round > 0) // The first round fills the page cache.
                        {
                            found.figure(StartUpGoals.figure(build.name, command.get(0)), round, elapsedMs, "ms", build.name);
                        }
                    }
                }

                Collections.reverse(builds);
            }

            site.discard();
        }

        return conclude(found, rounds, StartUpGoals.rows(found.results()));
    }

    private static List<List<String>> commands(final LocalCluster site)
    {
        return List.of(
            List.of("status", site.directories().node(LocalCluster.OWNER).toString()),
            List.of("append", "--aeron-dir", site.directories().aeron(LocalCluster.OWNER).toString(),
                "--node", LocalCluster.OWNER, "--market", MARKET));
    }

    /** Runs a command, and returns the milliseconds that it took. */
    private static double run(final Build build, final List<String> command, final Path input)
        throws RunException, IOException, InterruptedException
    {
        final ProcessBuilder builder =
            new ProcessBuilder(build.launcher.toString()).redirectInput(input.toFile()).redirectErrorStream(true);
        builder.command().addAll(command);
        final long startNs = System.nanoTime();
        try (ChildProcess process = ChildProcess.start(build.name, builder, ChildProcess.END, null, null))
        {
            if (!process.awaitExit(TIMEOUT_MS) || ExitCodes.OK != process.exitCode())
            {
                throw new RunException(
                    ExitCodes.NEGATIVE, "'" + String.join(" ", builder.command()) + "' failed: " + process.lastOutput());
            }

            return (System.nanoTime() - startNs) / 1e6;
        }
    }
}
