package io.belay.bench.compare;

import java.util.List;
import java.util.Locale;

import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Goals;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.PerRound;
import io.belay.bench.result.Results;
import io.belay.support.text.TextTable;

/** Summarizes each system's turns with {@link Goals#IN_FLIGHT} requests in flight, as medians of the rounds. */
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
        table.left("", (system) -> packets(results, system));

        return table.rows().toList();
    }

    private static PerRound rates(final Results results, final String system)
    {
        return PerRound.of(
            results.of(system, (load) -> Goals.IN_FLIGHT == load.inFlight() && Goals.BYTES == load.bytes()), Measurement::rate);
    }

    private static String packets(final Results results, final String system)
    {
        final double[] bytes = values(results, system + LinkCheck.PACKET_BYTES);

        return 0 == bytes.length ? "" : String.format(Locale.ROOT, "mean packet %,.0f B", PerRound.median(bytes));
    }

    private static double[] values(final Results results, final String name)
    {
        return results.figures().stream().filter((each) -> name.equals(each.name())).mapToDouble(Figure::value).toArray();
    }
}
