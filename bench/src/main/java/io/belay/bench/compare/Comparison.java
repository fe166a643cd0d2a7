package io.belay.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

import io.belay.bench.load.ChildResult;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.IdleDiskWaiter;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Measurement;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.system.BelayTarget;
import org.agrona.CloseHelper;

/**
 * Keeps several systems running and applies each load to one system at a time, reversing the order every round. Both sides of a
 * ratio are thus measured within seconds of each other, and drift in the machine's speed affects both equally.
 * <p>
 * All systems except the one under load are suspended. A system that fails is reported and shut down; the others continue.
 */
final class Comparison
{
    /** Estimated time to start and stop the processes of one system. */
    static final int START_SECONDS = 4;

    /** The JIT compilers are usually idle after this time. */
    private static final double WARM_UP_SECONDS = 30;

    private final Findings found;
    private final long warmUpLimitNs;

    /** A contender whose processes are running. */
    private record RunningContender(Contender contender, LocalCluster site, LoadedSystem system, String warmUp)
    {
    }

    /** Creates a comparison that warms up each system once, using its plans that have no measurement window. */
    Comparison(final Findings found)
    {
        this(found, 0);
    }

    /** Creates a comparison that warms up each system until its JIT compilers are idle or the time limit is reached. */
    Comparison(final Findings found, final long warmUpLimitNs)
    {
        this.found = found;
        this.warmUpLimitNs = warmUpLimitNs;
    }

    /** Validates the options {@code --rounds}, {@code --warmup} and {@code --duration}. */
    static void requirePositive(final int rounds, final Duration warmup, final Duration duration)
    {
        if (rounds < 1 || 0 == warmup.ns() || 0 == duration.ns())
        {
            throw new LoadException("--rounds, --warmup and --duration must be greater than 0");
        }
    }

    /** Estimates how long {@link #run} takes when it warms systems until their compilers are idle. */
    double seconds(final List<Contender> contenders, final int rounds)
    {
        // The last pass of a warm-up ends after the limit.
        final double warmUpSeconds = Math.min(WARM_UP_SECONDS, 1.5 * warmUpLimitNs / 1e9);

        return contenders.stream()
            .mapToDouble((each) -> START_SECONDS + warmUpSeconds + rounds * LoadPlan.seconds(each.plans())).sum();
    }

    /** Starts and warms up the contenders, measures the given rounds, and shuts the contenders down. */
    void run(final List<Contender> contenders, final int firstRound, final int lastRound)
        throws IOException, InterruptedException
    {
        final List<LocalCluster> sites = new ArrayList<>();
        final List<RunningContender> runningContenders = new ArrayList<>();
        try
        {
            for (final Contender each : contenders)
            {
                attempt(firstRound, () -> runningContenders.add(start(each, firstRound, sites)));
                sites.stream().filter((site) -> runningContenders.stream().noneMatch((up) -> site == up.site))
                .forEach(LocalCluster::close);
            }

            new IdleDiskWaiter().await(Files.createDirectories(found.directory()));
            final List<LoadPlan> loads = contenders.stream().flatMap((each) -> each.plans().stream())
                .filter((plan) -> plan.windowNs() > 0).map((plan) -> plan.over(1)).distinct().toList();
            for (int round = firstRound; round <= lastRound; round++)
            {
                for (final LoadPlan load : loads)
                {
                    measureInTurn(runningContenders, load, round);
                }

                Collections.reverse(runningContenders);
            }

            for (final RunningContender each : runningContenders)
            {
                attempt(lastRound, () -> end(each, lastRound - firstRound + 1));
            }
        }
        finally
        {
            CloseHelper.closeAll(sites);
        }
    }

    private RunningContender start(final Contender contender, final int round, final List<LocalCluster> sites)
        throws RunException, IOException, InterruptedException
    {
        final LocalCluster site = new LocalCluster(directory(contender.name(), round), false, contender.java().pausable());
        sites.add(site);
        final LoadedSystem system = contender.starter().start(site, round);
        final String warmUp = warmUp(contender, site, system);
        if (!found.isQuick())
        {
            system.reachSteadyState();
        }

        site.pause();

        return new RunningContender(contender, site, system, warmUp);
    }

    /** Warms up a system and returns a description of the warm-up for the report. */
    private String warmUp(final Contender contender, final LocalCluster site, final LoadedSystem system)
        throws RunException, IOException, InterruptedException
    {
        if (0 == warmUpLimitNs)
        {
            found.measure(system, contender.plans().stream().filter((plan) -> 0 == plan.windowNs()).toList());

            return LoadPlan.warmUp(contender.plans());
        }

        final JitCompilerThreads compilers = new JitCompilerThreads(Path.of("/proc"), site.processes().pidsWithDescendants());
        final WarmUp warmUp = WarmUp.run(system, contender.plans(), compilers, warmUpLimitNs);
        final String line = contender.name() + ": " + warmUp.text();
        found.screen().line(line);
        if (!warmUp.isComplete())
        {
            found.warnings().add(line);
        }

        return warmUp.outcome();
    }

    private void measureInTurn(final List<RunningContender> runningContenders, final LoadPlan load, final int round)
        throws IOException, InterruptedException
    {
        for (final RunningContender each : List.copyOf(runningContenders))
        {
            final LoadPlan plan =
                each.contender.plans().stream().filter((own) -> own.over(1).equals(load)).findFirst().orElse(null);
            if (null != plan && !attempt(round, () -> measure(each, plan, round)))
            {
                runningContenders.remove(each);
                each.site.close();
            }
        }
    }

    private void measure(final RunningContender entrant, final LoadPlan plan, final int round)
        throws RunException, IOException, InterruptedException
    {
        entrant.site.processes().resume();
        final List<Measurement> measured = entrant.system.turn(plan, round);
        entrant.site.pause();
        measured.forEach((each) -> found.add(each.inRound(round)));
    }

    private void end(final RunningContender entrant, final int rounds) throws RunException, IOException, InterruptedException
    {
        entrant.site.processes().resume();
        entrant.system.countResources(rounds);
        final ChildResult result = entrant.system.end();
        result.figures().forEach(found::add);
        found.describe(entrant.contender.name(), result.settings(), entrant.warmUp);
        Optional.ofNullable(result.settings().get(BelayTarget.BATCH_SETTING))
            .ifPresent((value) -> found.screen().line(entrant.contender.name() + ": " + BelayTarget.BATCH_SETTING + "=" + value));
        entrant.site.discard();
    }

    /** Returns the directory for a system's files, which are kept if the system fails. */
    Path directory(final String name, final int round)
    {
        return found.directory().resolve("round-" + round).resolve(name);
    }

    /** Runs a step and returns whether it succeeded. A failure is reported with the round number. */
    boolean attempt(final int round, final Findings.Step step) throws IOException, InterruptedException
    {
        return found.attempt("round " + round, step);
    }
}
