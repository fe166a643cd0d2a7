package io.belay.bench.demo;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

import io.belay.bench.latency.Stage;
import io.belay.bench.latency.StageTimes;
import io.belay.bench.result.BenchJson;
import io.belay.support.text.TextTable;

/**
 * Formats the latencies of a run: as a table in microseconds, and as JSON in nanoseconds.
 */
final class LatencyTable
{
    private static final String[] NAMES = {"p50", "p90", "p99", "p99.9", "max"};
    private static final double[] PERCENTILES = {50, 90, 99, 99.9, 100};

    private LatencyTable()
    {
    }

    /** Prints the table. All numeric columns have the width of the longest value. */
    static void print(final DemoConsole screen, final StageTimes report, final boolean asap, final String title)
    {
        screen.line(title);
        final List<Stage> stages = Stream.of(Stage.values()).filter((stage) -> report.count(stage) > 0).toList();
        final Stream<String> values =
            stages.stream().flatMap((stage) -> Arrays.stream(PERCENTILES).mapToObj((each) -> micros(report, stage, each)));
        final int width = TextTable.widthOf(Stream.concat(Stream.of(NAMES), values), 0);
        final TextTable<Stage> table = new TextTable<>(stages);
        table.left("", (stage) -> stage.label(asap));
        for (int i = 0; i < NAMES.length; i++)
        {
            final double percentile = PERCENTILES[i];
            table.right(NAMES[i], (stage) -> micros(report, stage, percentile)).width(width);
        }

        table.lines().forEach((line) -> screen.line("  " + line));
    }

    private static String micros(final StageTimes report, final Stage stage, final double percentile)
    {
        return String.format(Locale.ROOT, "%,.1f", report.valueNs(stage, percentile) / 1000.0);
    }

    static Map<String, Object> json(final StageTimes report, final Stage stage)
    {
        final Map<String, Object> json = BenchJson.object("count", report.count(stage));
        for (int i = 0; i < NAMES.length; i++)
        {
            json.put(NAMES[i], report.valueNs(stage, PERCENTILES[i]));
        }

        return json;
    }
}
