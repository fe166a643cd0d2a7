package io.belay.bench.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.Site;
import io.belay.node.cli.ExitCodes;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options and the course of a benchmark that is made of parts. One that fails does not keep the others from being measured.
 */
public final class Parts
{
    /** For starting and stopping the processes of a part. */
    private static final int START_SECONDS = 7;

    @QuickDefault("1")
    @Option(names = "--rounds", paramLabel = "N", defaultValue = "5", description = "Default: ${DEFAULT-VALUE}.")
    private int rounds;

    @Mixin
    private SystemOptions system;

    @Mixin
    private BenchOutput output;

    /** Those that {@code --only} names, in the order of the benchmark. */
    public static List<String> chosen(final List<String> known, final List<String> named)
    {
        if (!known.containsAll(named))
        {
            throw new LoadException("--only knows " + String.join(", ", known) + ", not " + String.join(",", named));
        }

        return known.stream().filter(named::contains).toList();
    }

    /** As {@link BenchOutput#run}. */
    public int run(final BenchOutput.Benchmark benchmark) throws IOException, InterruptedException
    {
        return output.run(false, benchmark);
    }

    /** Measures one after the other, shows the table of goals, and answers the exit code. Nodes have two markets. */
    public <M> int measure(final Findings found, final List<Part<M>> parts, final BiFunction<Site, BelaySettings, M> machines)
        throws RunException, IOException, InterruptedException
    {
        if (rounds < 1)
        {
            throw new LoadException("--rounds must be above 0");
        }

        found.announce(parts.stream().mapToDouble((part) -> START_SECONDS + part.seconds(rounds)).sum());
        RunDirectories.requireEmpty(found.directory());
        final List<String> failures = new ArrayList<>();
        for (final Part<M> part : parts)
        {
            final int failureCount = failures.size();
            try (Site site = new Site(found.directory().resolve(part.name()), false))
            {
                part.measure(machines.apply(site, system.settings("wait", 2)), new Notes(found, failures), rounds);
                if (failures.size() == failureCount) // Else its logs may tell why.
                {
                    site.discard();
                }
            }
            catch (final RunException | LoadException ex)
            {
                failures.add(part.name() + ": " + ex.getMessage());
            }
        }

        final List<Goal> goals = parts.stream().flatMap((part) -> part.goals(found).stream()).toList();
        output.write(found.file(system.profile(), rounds, goals));
        found.screen().goals(goals, failures);

        return failures.isEmpty() && goals.stream().allMatch(Goal::isMet) ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }
}
