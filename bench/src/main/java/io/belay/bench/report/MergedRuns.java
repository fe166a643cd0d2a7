package io.belay.bench.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.belay.bench.result.BenchFile;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.ChangeGoals;
import io.belay.bench.result.FanoutGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.result.Goals;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.RecoveryGoals;
import io.belay.bench.result.Results;

/**
 * Several runs merged into one, with their rounds numbered consecutively. Nothing is averaged, so statistics of the merged run
 * are computed from the individual measurements.
 *
 * @param file    the merged run.
 * @param remarks notes for the user on differences between the runs.
 */
record MergedRuns(BenchFile file, List<String> remarks)
{
    /** Separates the command names when runs of different commands are merged. */
    private static final String AND = " + ";

    /**
     * Merges runs and recomputes their goals from all measurements.
     *
     * @param runs at least one run, keyed by the path of its file.
     * @throws IllegalArgumentException if two runs contain the same measurement.
     */
    static MergedRuns of(final Map<String, BenchFile> runs)
    {
        final List<BenchFile> files = List.copyOf(runs.values());
        final List<Measurement> measurements = new ArrayList<>();
        final List<Figure> figures = new ArrayList<>();
        final Map<String, Map<String, String>> settings = new LinkedHashMap<>();
        final Set<Object> seen = new HashSet<>();
        int rounds = 0;
        for (final Map.Entry<String, BenchFile> run : runs.entrySet())
        {
            final BenchFile file = run.getValue();
            for (final Measurement each : file.measurements())
            {
                final boolean isNew = !Series.hasText(each.startedAt()) ||
                    seen.add(List.of(each.system(), each.load(), each.startedAt(), each.round(), each.count()));
                if (!isNew)
                {
                    throw new IllegalArgumentException(run.getKey() +
                        " contains a measurement that is also in another file: " +
                        each.system() + ", " + each.load().text() + ", started at " + each.startedAt());
                }
                measurements.add(each.inRound(each.round() + rounds));
            }
            for (final Figure each : file.figures())
            {
                figures.add(new Figure(each.name(), each.round() + rounds, each.value(), each.unit(), each.label()));
            }
            file.settings().forEach(settings::putIfAbsent);
            rounds += lastRound(file);
        }

        final BenchFile first = files.get(0);
        final Results results = new Results(measurements, figures, files.stream().anyMatch(BenchFile::quick));

        return new MergedRuns(
            new BenchFile(
                BenchFile.SCHEMA,
                commonCommand(files),
                files.stream().map(BenchFile::startedAt).filter(Objects::nonNull)
                    .min(Comparator.naturalOrder()).orElse(null),
                first.profile(),
                rounds,
                results.isQuick(),
                first.environment(),
                settings,
                measurements,
                figures,
                files.stream().flatMap((each) -> goalsOf(each, results).stream()).distinct().toList()),
            remarks(runs));
    }

    /**
     * Recomputes one run's goals from the merged results. The goals of other commands than those listed here are kept unchanged.
     */
    private static List<Goal> goalsOf(final BenchFile run, final Results results)
    {
        if (run.goals().isEmpty())
        {
            return List.of();
        }

        final List<Goal> goals = Stream.of(run.command().split(Pattern.quote(AND)))
            .flatMap((command) -> table(command, results).stream())
            .toList();

        return goals.isEmpty() ? run.goals() : goals;
    }

    private static List<Goal> table(final String command, final Results results)
    {
        return switch (command)
        {
            case "compare" -> new Goals(results).rows();
            case "changes" -> ChangeGoals.rows(results);
            case "recovery" -> RecoveryGoals.rows(results);
            case "fanout" -> FanoutGoals.rows(results);
            default -> List.of();
        };
    }

    private static int lastRound(final BenchFile file)
    {
        final int measured = file.measurements().stream().mapToInt(Measurement::round).max().orElse(0);
        final int figured = file.figures().stream().mapToInt(Figure::round).max().orElse(0);

        return Math.max(file.rounds(), Math.max(measured, figured));
    }

    private static String commonCommand(final List<BenchFile> files)
    {
        final List<String> commands = files.stream().map(BenchFile::command).distinct().toList();

        return String.join(AND, commands);
    }

    private static List<String> remarks(final Map<String, BenchFile> runs)
    {
        final List<String> remarks = new ArrayList<>();
        if (runs.size() > 1)
        {
            remarks.add("Merged from " + runs.size() + " runs: " + String.join(", ", runs.keySet()) + ".");
        }

        final Map.Entry<String, BenchFile> first = runs.entrySet().iterator().next();
        for (final Map.Entry<String, BenchFile> run : runs.entrySet())
        {
            remarks.addAll(EnvironmentDifferences.differences(
                EnvironmentDifferences.ALL, first.getKey(), first.getValue().environment(), run.getKey(),
                run.getValue().environment()));
            run.getValue().settings().forEach((system, settings) ->
            {
                if (!Objects.equals(settings, first.getValue().settings().getOrDefault(system, settings)))
                {
                    remarks.add("Different settings of " + KnownSystem.labelOf(system) + " in " + first.getKey() +
                        " and " + run.getKey() + "; the first file's settings are shown.");
                }
            });
        }

        return remarks;
    }
}
