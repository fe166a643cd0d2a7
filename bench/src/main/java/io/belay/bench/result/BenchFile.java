package io.belay.bench.result;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The complete results of a benchmark run, as written by {@code --json}.
 *
 * @param schema       {@link #SCHEMA}.
 * @param command      the benchmark command.
 * @param startedAt    the start time, in ISO 8601.
 * @param profile      Belay's profile.
 * @param rounds       the number of rounds.
 * @param quick        whether this was a quick run, whose measurements are too short to quote.
 * @param environment  the hardware and software of the run.
 * @param settings     the settings with which each system ran.
 * @param measurements the measurements, in chronological order.
 * @param figures      metrics other than request latencies, such as allocation, CPU and memory.
 * @param goals        the table of goals, if the command has one.
 */
public record BenchFile(
    String schema,
    String command,
    String startedAt,
    String profile,
    int rounds,
    boolean quick,
    Environment environment,
    Map<String, Map<String, String>> settings,
    List<Measurement> measurements,
    List<Figure> figures,
    List<Goal> goals)
{
    /** Identifies the file format. An incompatible change increments the number. */
    public static final String SCHEMA = "belay.bench/1";

    /** Supplies defaults for a file that omits its command or lists. */
    public BenchFile
    {
        command = Objects.requireNonNullElse(command, "run");
        settings = Objects.requireNonNullElse(settings, Map.of());
        measurements = Objects.requireNonNullElse(measurements, List.of());
        figures = Objects.requireNonNullElse(figures, List.of());
        goals = Objects.requireNonNullElse(goals, List.of());
    }

    /**
     * One value of a metric other than request latency.
     *
     * @param name  the metric's key, such as "allocated.owner".
     * @param round the round number, starting at 1.
     * @param value the measured value.
     * @param unit  the unit of the value.
     * @param label a human-readable description.
     */
    public record Figure(String name, int round, double value, String unit, String label)
    {
    }
}
