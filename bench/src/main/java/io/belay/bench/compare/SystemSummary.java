package io.belay.bench.compare;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Goals;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.PerRound;
import io.belay.bench.result.Results;
import io.belay.support.text.TextTable;

/** Summarizes each system's median rate with {@link Goals#IN_FLIGHT} requests in flight, and the conditions of that rate. */
final class SystemSummary
{
    private SystemSummary()
    {
    }

    static List<String> lines(final Results results)
    {
        final TextTable<String> table = new TextTable<>(results.measurements().stream().map(Measurement::system).distinct()
            .sorted().filter((system) -> !rates(results, system).isEmpty()).toList());
        table.left("", (system) -> system + ", " + Goals.IN_FLIGHT + " in flight");
        table.right("", (system) -> String.format(Locale.ROOT, "%,.0f/s", rates(results, system).median()));
        table.left("", (system) -> median(results, system + LinkCheck.PACKET_BYTES, "mean packet %,.0f B"));
        table.left("", (system) -> median(results, system + Goals.BATCH_REQUESTS + Goals.IN_FLIGHT, "batches of %.0f") +
            SteadyJournals.ORIGINS.stream().map(SteadyJournals::key)
                .map((key) -> median(results, system + "." + key, key + "=%.0f "))
                .collect(Collectors.joining()).strip());

        return table.rows().toList();
    }

    private static PerRound rates(final Results results, final String system)
    {
        return PerRound.of(
            results.of(system, (load) -> Goals.IN_FLIGHT == load.inFlight() && Goals.BYTES == load.bytes()), Measurement::rate);
    }

    /** Formats the median of a metric, or returns an empty string if the system has none. */
    private static String median(final Results results, final String name, final String format)
    {
        final List<Figure> figures = results.figures().stream().filter((each) -> name.equals(each.name())).toList();

        return figures.isEmpty() ? "" : String.format(Locale.ROOT, format, PerRound.median(figures, Figure::value));
    }
}
