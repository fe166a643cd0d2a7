package io.belay.bench.run;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.RunException;
import io.belay.bench.result.BenchFile;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Goal;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.Results;

/**
 * Collects the results of a benchmark. Each measurement is printed as soon as it is added.
 */
public final class Findings
{
    private final String command;
    private final Path directory;
    private final BenchScreen screen;
    private final QuickOption quick;
    private final String startedAt = Instant.now().toString();
    private final Map<String, Map<String, String>> settings = new TreeMap<>();
    private final List<Measurement> measurements = new ArrayList<>();
    private final List<Figure> figures = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /** A step whose failure does not abort the run. */
    @FunctionalInterface
    public interface Step
    {
        void run() throws RunException, IOException, InterruptedException;
    }

    public Findings(final String command, final Path directory, final BenchScreen screen, final QuickOption quick)
    {
        this.command = command;
        this.directory = directory;
        this.screen = screen;
        this.quick = quick;
    }

    /** Returns the working directory on the measured disk, which may not exist yet. */
    public Path directory()
    {
        return directory;
    }

    public BenchScreen screen()
    {
        return screen;
    }

    public boolean isQuick()
    {
        return quick.isQuick();
    }

    /** Prints the estimated duration. Call it once, after validating the options and before starting any process. */
    public void announce(final double seconds)
    {
        screen.line(quick.announcement(seconds));
    }

    /** Records a system's settings and a description of its warm-up. */
    public void describe(final String system, final Map<String, String> how, final String warmUp)
    {
        describe(system, new TreeMap<>(how));
        settings.get(system).put(LoadPlan.WARM_UP, warmUp);
    }

    /** Records a system's settings. */
    public void describe(final String system, final Map<String, String> how)
    {
        settings.put(system, how);
    }

    /** Runs the loads in sequence and adds their measurements. */
    public void measure(final LoadedSystem system, final List<LoadPlan> plans)
        throws RunException, IOException, InterruptedException
    {
        for (final LoadPlan plan : plans)
        {
            Optional.ofNullable(system.run(plan)).ifPresent(this::add);
        }
    }

    public void add(final Measurement measurement)
    {
        measurements.add(measurement);
        screen.measurement(measurement);
    }

    public void add(final Figure figure)
    {
        figures.add(figure);
    }

    /** Adds and prints a metric. */
    public void figure(final String name, final int round, final double value, final String unit, final String label)
    {
        add(new Figure(name, round, value, unit, label));
        screen.line(String.format(Locale.ROOT, "round %d  %-70s %,14.2f %s", round, label, value, unit));
    }

    /** Runs a step and returns whether it succeeded. A failure is printed and recorded, with {@code where} as its prefix. */
    public boolean attempt(final String where, final Step step) throws IOException, InterruptedException
    {
        try
        {
            step.run();

            return true;
        }
        catch (final RunException | LoadException ex)
        {
            failures.add(where + ": " + ex.getMessage());
            screen.line(where + ": " + ex.getMessage());

            return false;
        }
    }

    /** Returns descriptions of what could not be measured. */
    public List<String> failures()
    {
        return failures;
    }

    /** Returns the warnings that are repeated below the table of goals. */
    public List<String> warnings()
    {
        return warnings;
    }

    /**
     * Returns whether nothing has failed and all applicable goals are met. A quick run evaluates only the goals of correctness,
     * so it passes if no goal is missed and no request has failed.
     */
    public boolean passes(final List<Goal> goals)
    {
        if (isQuick())
        {
            return failures.isEmpty() && goals.stream().noneMatch((goal) -> Goal.MISSED.equals(goal.met())) &&
                measurements.stream().allMatch((each) -> 0 == each.failed());
        }

        return failures.isEmpty() && goals.stream().filter(Goal::isApplicable).allMatch(Goal::isMet);
    }

    /** Replaces all measurements with a version that can be computed only at the end of the run. Prints nothing. */
    public void revise(final UnaryOperator<List<Measurement>> revision)
    {
        final List<Measurement> revised = revision.apply(List.copyOf(measurements));
        measurements.clear();
        measurements.addAll(revised);
    }

    public List<Measurement> measurements()
    {
        return measurements;
    }

    public Results results()
    {
        return new Results(measurements, figures, isQuick());
    }

    /** Returns the complete results, including the machine's environment. */
    public BenchFile file(final String profile, final int rounds, final List<Goal> goals)
    {
        return new BenchFile(BenchFile.SCHEMA, command, startedAt, profile, rounds, isQuick(),
            Environments.here(directory, profile), settings, measurements, figures, goals);
    }
}
