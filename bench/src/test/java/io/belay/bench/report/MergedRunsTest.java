package io.belay.bench.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.belay.bench.result.BenchFile;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.ChangeGoals;
import io.belay.bench.result.Environment;
import io.belay.bench.result.FanoutGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.result.HistogramText;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.RecoveryGoals;
import io.belay.bench.result.Results;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MergedRunsTest
{
    private final BenchFile first = SampleRun.compare(1, 2);
    private final BenchFile second = SampleRun.compare(2, 3);

    @Test
    void shouldRefuseTheSameMeasurementsTwice()
    {
        final Map<String, BenchFile> runs = runs(first, SampleRun.compare(1, 2));

        final IllegalArgumentException refusal = assertThrows(IllegalArgumentException.class, () -> MergedRuns.of(runs));

        assertTrue(refusal.getMessage().startsWith("run-1.json contains a measurement that is also in another file"),
            refusal.getMessage());
    }

    @Test
    void shouldRenumberRoundsConsecutively()
    {
        final BenchFile merged = MergedRuns.of(runs(first, second)).file();

        assertEquals(5, merged.rounds());
        assertEquals(
            List.of(1, 2, 3, 4, 5), merged.measurements().stream().map(Measurement::round).distinct().toList());
        assertEquals(first.measurements().size() + second.measurements().size(), merged.measurements().size());
        assertEquals(first.figures().size() + second.figures().size(), merged.figures().size());
    }

    @Test
    void shouldLoseNoValueOfAnyHistogram()
    {
        final Histogram expected = HistogramText.empty();
        for (final BenchFile each : List.of(first, second))
        {
            each.measurements().stream().filter(MergedRunsTest::isBelayAtOne)
                .forEach((measurement) -> expected.add(HistogramText.parse(measurement.histogram())));
        }

        final Series merged = new Run(MergedRuns.of(runs(first, second)).file()).series().stream()
            .filter((each) -> isBelayAtOne(each.rounds().get(0))).findFirst().orElseThrow();

        assertEquals(5, merged.rounds().size());
        assertEquals(expected, merged.times());
    }

    @Test
    void shouldComputeTheGoalsFromAllRounds()
    {
        final Goal goal = MergedRuns.of(runs(first, second)).file().goals().get(0);

        assertEquals(5, goal.rounds());
        assertTrue(goal.value() >= Math.min(first.goals().get(0).value(), second.goals().get(0).value()));
        assertTrue(goal.value() <= Math.max(first.goals().get(0).value(), second.goals().get(0).value()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"changes", "recovery", "fanout", "of-a-later-version"})
    void shouldKeepGoalsOfNonComparisonRun(final String command)
    {
        final BenchFile run = restartOf(command, 1.5);

        assertEquals(run.goals(), MergedRuns.of(runs(run)).file().goals());
    }

    @Test
    void shouldComputeTheGoalsOfRecoveryFromAllRuns()
    {
        final List<Goal> goals = MergedRuns.of(runs(restartOf("recovery", 1), restartOf("recovery", 2))).file().goals();

        assertEquals(List.of(1.5), goals.stream().filter((each) -> 2 == each.rounds()).map(Goal::value).toList());
    }

    @Test
    void shouldHaveEachTableOnceWhenRunsOfSeveralCommandsAreMergedAgain()
    {
        final BenchFile recovery = restartOf("recovery", 1);
        final BenchFile both = MergedRuns.of(runs(first, recovery)).file();

        assertEquals(
            Stream.concat(first.goals().stream(), recovery.goals().stream()).map(Goal::name).toList(),
            MergedRuns.of(runs(both, second)).file().goals().stream().map(Goal::name).toList());
    }

    @Test
    void shouldNotEvaluateTheGoalsOfAQuickRun()
    {
        final BenchFile quick = new BenchFile(first.schema(), first.command(), first.startedAt(), first.profile(),
            first.rounds(), true, first.environment(), first.settings(), first.measurements(), first.figures(), first.goals());

        final Headline verdict = Headline.of(new Run(MergedRuns.of(runs(quick)).file()));

        assertEquals(new Headline("0 of 15 goals met, none at the aim; 15 not evaluated in a quick run.", "", false), verdict);
    }

    @Test
    void shouldInventNoGoalsWhenNoRunHasAny()
    {
        assertEquals(List.of(), MergedRuns.of(runs(SampleRun.sweep(1))).file().goals());
    }

    @Test
    void shouldReportDifferencesBetweenMachines()
    {
        final Environment here = second.environment();
        final Environment there = new Environment(4, here.cpuModel(), here.memoryBytes(), here.kernel(),
            here.governor(), here.virtual(), here.jvm(), here.jvmFlags(), here.directory(), here.fileSystem(),
            here.disk(), here.profile(), "fedcba", here.aeron());
        final BenchFile elsewhere = new BenchFile(second.schema(), second.command(), second.startedAt(),
            second.profile(), second.rounds(), second.quick(), there, Map.of("belay", Map.of("W", "1")),
            second.measurements(), second.figures(), second.goals());

        assertEquals(
            List.of(
                "Merged from 2 runs: run-0.json, run-1.json.",
                "Different number of cores: 2 in run-0.json, 4 in run-1.json.",
                "Different revision: 0123456789ab in run-0.json, fedcba in run-1.json.",
                "Different settings of Belay in run-0.json and run-1.json; the first file's settings are shown."),
            MergedRuns.of(runs(first, elsewhere)).remarks());
    }

    @Test
    void shouldAddNoRemarksForSingleRun()
    {
        assertEquals(List.of(), MergedRuns.of(runs(first)).remarks());
    }

    /** A run that has measured one restart, with the goals that its command writes. */
    private BenchFile restartOf(final String command, final double seconds)
    {
        final List<Figure> figures = List.of(new Figure(RecoveryGoals.RESTART, 1, seconds, "s", "restart"));
        final Results results = new Results(List.of(), figures, false);
        final List<Goal> goals = switch (command)
        {
            case "changes" -> ChangeGoals.rows(results);
            case "recovery" -> RecoveryGoals.rows(results);
            case "fanout" -> FanoutGoals.rows(results);
            default -> List.of(new Goal("unknown here", seconds, 0, "s", 1, 3, 2, true, "aim", null));
        };

        return new BenchFile(first.schema(), command, first.startedAt(), first.profile(), 1, false, first.environment(),
            Map.of(), List.of(), figures, goals);
    }

    private static boolean isBelayAtOne(final Measurement measurement)
    {
        return "belay".equals(measurement.system()) && 1 == measurement.load().inFlight();
    }

    private static Map<String, BenchFile> runs(final BenchFile... files)
    {
        final Map<String, BenchFile> runs = new LinkedHashMap<>();
        for (final BenchFile file : files)
        {
            runs.put("run-" + runs.size() + ".json", file);
        }

        return runs;
    }
}
