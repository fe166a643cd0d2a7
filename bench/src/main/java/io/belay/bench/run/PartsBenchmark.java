package io.belay.bench.run;

import java.io.IOException;
import java.util.List;
import java.util.function.BiFunction;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.bench.system.BelaySettings;
import picocli.CommandLine.Option;

/**
 * A benchmark that consists of parts. If one part fails, the others still run.
 */
public abstract class PartsBenchmark extends GoalBenchmark
{
    /** Estimated time to start and stop the processes of one part. */
    private static final int START_SECONDS = 7;

    @Option(names = "--only", split = ",", paramLabel = "PART",
        description = "Runs only the named parts, which are described above. Default: all, except as stated above.")
    private List<String> only;

    @QuickDefault("1")
    @Option(names = "--rounds", paramLabel = "N", defaultValue = "5", description = "Number of rounds. Default: " +
        "${DEFAULT-VALUE}.")
    private int rounds;

    /** Returns whether {@code --only} is given and names this part. */
    protected final boolean isNamed(final String part)
    {
        return null != only && only.contains(part);
    }

    /** Returns whether a part runs even if {@code --only} does not name it. */
    protected boolean runsByDefault(final String part, final boolean isQuick)
    {
        return true;
    }

    /** Estimates the time to start and stop the processes of the named parts. */
    protected double startSeconds(final List<String> parts)
    {
        return START_SECONDS * parts.size();
    }

    /** Runs the parts in sequence, prints the table of goals, and returns the exit status. The nodes have two markets. */
    protected final <M> int measureParts(
        final Findings found, final List<Part<M>> all, final BiFunction<LocalCluster, BelaySettings, M> machines)
        throws RunException, IOException, InterruptedException
    {
        final List<Part<M>> parts = chosen(all, found.isQuick());
        if (rounds < 1)
        {
            throw new LoadException("--rounds must be greater than 0");
        }

        found.announce(startSeconds(parts.stream().map(Part::name).toList()) +
            parts.stream().mapToDouble((part) -> part.seconds(rounds)).sum());
        RunDirectories.requireEmpty(found.directory());
        for (final Part<M> part : parts)
        {
            found.attempt(part.name(), () -> measurePart(found, part, machines));
        }

        return conclude(found, rounds, parts.stream().flatMap((part) -> part.goals(found).stream()).toList());
    }

    /** Returns the parts that {@code --only} selects, in the benchmark's order. */
    private <M> List<Part<M>> chosen(final List<Part<M>> all, final boolean isQuick)
    {
        final List<String> known = all.stream().map(Part::name).toList();
        if (null != only && !known.containsAll(only))
        {
            throw new LoadException("--only: unknown part in '" + String.join(",", only) + "'; choose from " + String.join(", ",
                known));
        }

        return all.stream().filter((part) -> null == only ? runsByDefault(part.name(), isQuick) : isNamed(part.name())).toList();
    }

    private <M> void measurePart(
        final Findings found, final Part<M> part, final BiFunction<LocalCluster, BelaySettings, M> machines)
        throws RunException, IOException, InterruptedException
    {
        final int failureCount = found.failures().size();
        try (LocalCluster site = new LocalCluster(found.directory().resolve(part.name()), false))
        {
            part.measure(machines.apply(site, system.settings("wait", 2)), new PartRecorder(found, found.failures()), rounds);
            if (found.failures().size() == failureCount) // After a failure, keep the logs for diagnosis.
            {
                site.discard();
            }
        }
    }
}
