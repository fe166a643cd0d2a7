package io.belay.bench.demo;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.bench.latency.LatencyReport;
import io.belay.bench.latency.Stage;
import io.belay.bench.result.BenchJson;

/**
 * Shows the latencies of a run, to people in microseconds and to programs in nanoseconds.
 */
final class LatencyTable
{
    private static final String[] NAMES = {"p50", "p90", "p99", "p99.9", "max"};
    private static final double[] PERCENTILES = {50, 90, 99, 99.9, 100};

    private LatencyTable()
    {
    }

    /** Columns are as wide as their longest figure and a blank before it. */
    static void print(final Screen screen, final LatencyReport report, final boolean asap, final String title)
    {
        screen.line(title);
        final Map<String, List<String>> rows = new LinkedHashMap<>();
        rows.put("", List.of(NAMES));
        for (final Stage stage : Stage.values())
        {
            if (report.count(stage) > 0)
            {
                rows.put(stage.label(asap), Arrays.stream(PERCENTILES)
                    .mapToObj((each) -> String.format(Locale.ROOT, "%,.1f", report.valueNs(stage, each) / 1000.0)).toList());
            }
        }

        final int labelWidth = width(rows.keySet().stream());
        final int width = 2 + width(rows.values().stream().flatMap(List::stream));
        rows.forEach((label, cells) -> screen.line("  " + label + " ".repeat(labelWidth - label.length()) +
            cells.stream().map((cell) -> " ".repeat(width - cell.length()) + cell).collect(Collectors.joining())));
    }

    private static int width(final Stream<String> cells)
    {
        return cells.mapToInt(String::length).max().orElse(0);
    }

    static Map<String, Object> json(final LatencyReport report, final Stage stage)
    {
        final Map<String, Object> json = BenchJson.object("count", report.count(stage));
        for (int i = 0; i < NAMES.length; i++)
        {
            json.put(NAMES[i], report.valueNs(stage, PERCENTILES[i]));
        }

        return json;
    }
}
