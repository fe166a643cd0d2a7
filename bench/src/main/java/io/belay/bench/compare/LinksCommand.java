package io.belay.bench.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunSecrets;
import io.belay.bench.result.Goal;
import io.belay.bench.result.Goals;
import io.belay.bench.result.LinkGoals;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.GoalBenchmark;
import io.belay.bench.run.QuickDefault;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;
import io.belay.driver.SecretFile;
import io.belay.driver.seal.Role;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code belay bench links} command: measures the cost of link encryption.
 */
@Command(
    name = "links",
    description = "Measures Belay in its default configuration with plaintext links and with encrypted links, alternately. The " +
        "encrypted system is also measured while 50,000 unauthenticated datagrams per second go to its owner, and while the " +
        "same datagrams go to an unrelated socket of the benchmark. All traffic stays on the loopback interface.")
public final class LinksCommand extends GoalBenchmark
{
    private static final int BYTES = 256;
    private static final int IN_FLIGHT = 256;
    private static final double RATE = 5000;
    /** The encrypted system runs its open loop once more under each flood. */
    private static final int FLOODS = 2;
    /** Number of client entries in the secret file, as in a cluster that uses roles. */
    private static final int CLIENT_COUNT = 50;

    @QuickDefault("2")
    @Option(names = "--rounds", paramLabel = "N", defaultValue = "10", description = "Number of rounds. Default: " +
        "${DEFAULT-VALUE}.")
    private int rounds;

    @QuickDefault("8s")
    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "90s", converter = Duration.class,
        description = "Time limit of each system's warm-up. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "1200ms", converter = Duration.class,
        description = "Duration of each measurement. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(names = "--baseline", paramLabel = "DIR",
        description = "Another build of Belay, whose encrypted links are measured too. In a git clone, scripts/baseline builds " +
            "the last release.")
    private Path baseline;

    @Override
    protected int measure(final Findings found) throws RunException, IOException, InterruptedException
    {
        Comparison.requirePositive(rounds, warmup, duration);
        final List<LoadPlan> plans = List.of(
            LoadPlan.open(RATE, BYTES, duration.ns() / 6, duration.ns()),
            LoadPlan.closed(IN_FLIGHT, BYTES, duration.ns() / 6, duration.ns() / 2));

        final List<Contender> contenders =
            new ArrayList<>(List.of(Contenders.belay(Goals.BELAY, settings(), plans), encrypted(plans)));
        if (null != baseline)
        {
            contenders.add(encryptedBy(Baseline.in(baseline), plans));
        }

        final Comparison comparison = new Comparison(found, warmup.ns());
        final double floodSeconds = plans.get(0).lengthNs() / 1e9 * FLOODS * rounds;
        found.announce(comparison.seconds(contenders, rounds) + floodSeconds);
        RunDirectories.requireEmpty(found.directory());
        comparison.run(contenders, 1, rounds);
        final List<Goal> goals = new ArrayList<>(LinkGoals.rows(found.results()));
        if (null != baseline)
        {
            goals.addAll(LinkGoals.againstBaseline(found.results()));
        }

        return conclude(found, rounds, goals);
    }

    private BelaySettings settings()
    {
        return system.settings("wait", 1);
    }

    private Contender encrypted(final List<LoadPlan> plans)
    {
        return new Contender(LinkGoals.ENCRYPTED, plans, (site, round) ->
        {
            final RunSecrets secrets = new RunSecrets(site.directories(), "secret", IntStream.rangeClosed(0, CLIENT_COUNT)
                .mapToObj((i) -> SecretFile.newLine(0 == i ? Role.NODE : Role.READ, "holder-" + i)).toArray(String[]::new));
            final LoadedSystem encrypted = new BelaySystem(site, settings().with(secrets.nodeLines()))
                .loadInTurns(LinkGoals.ENCRYPTED, plans, JavaCommand.ofThisProcess());

            return new Flood(encrypted, site.ownerAddress(), secrets.keyring());
        });
    }

    /** The load generator is this build's in both cases, so that only nodes and drivers differ. */
    private Contender encryptedBy(final Baseline other, final List<LoadPlan> plans)
    {
        return new Contender(LinkGoals.BASELINE_ENCRYPTED, plans, (site, round) ->
        {
            final RunSecrets secrets = new RunSecrets(site.directories(), "secret", SecretFile.newSecret());

            return new BelaySystem(site, settings().with(secrets.nodeLines()))
                .loadInTurns(LinkGoals.BASELINE_ENCRYPTED, plans, JavaCommand.ofThisProcess());
        }, other.nodes());
    }
}
