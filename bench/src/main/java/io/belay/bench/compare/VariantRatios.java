package io.belay.bench.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

import io.belay.bench.result.Goals;
import io.belay.bench.result.Load;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.PerRound;
import io.belay.bench.result.Results;
import io.belay.support.text.TextTable;

/**
 * Reports the effect of different settings or a different build under each load, as the median of the per-round ratios.
 */
final class VariantRatios
{
    private static final List<String> CONFIGURATIONS = List.of(Goals.DEFAULTS, Goals.NO_RETENTION, Goals.DEDICATED);

    private VariantRatios()
    {
    }

    /** Compares two systems under one load. */
    private record Row(Results results, String label, String system, String base, Load load)
    {
        PerRound ratios(final ToDoubleFunction<Measurement> value)
        {
            return PerRound.of(results.of(system, load::equals), value)
                .dividedBy(PerRound.of(results.of(base, load::equals), value));
        }

        String cell(final String name, final ToDoubleFunction<Measurement> value)
        {
            return String.format(Locale.ROOT, "%s %.2f", name, ratios(value).median());
        }
    }

    /** Returns one line for each load under which both systems were measured. */
    static List<String> lines(final Results results)
    {
        final TextTable<Row> table = new TextTable<>(Stream.of(
                rows(results, "variant", Goals.VARIANT, Goals.BELAY),
                rows(results, Goals.BELAY, Goals.BELAY, Goals.BASELINE),
                rows(results, "released client", Goals.RELEASED_CLIENT, Goals.BASELINE),
            rows(results, Goals.DEFAULTS, Goals.DEFAULTS, Goals.BASELINE_DEFAULTS),
            rows(results, Goals.DEFAULTS_POOL, Goals.DEFAULTS_POOL, Goals.BASELINE_DEFAULTS),
            rows(results, Goals.DEFAULTS_POOL, Goals.DEFAULTS_POOL, Goals.DEFAULTS),
            CONFIGURATIONS.stream().flatMap((system) -> rows(results, system, system, Goals.BELAY).stream()).toList(),
            againstClusters(results))
            .flatMap(List::stream).toList());
        table.left("", (row) -> row.label + " against " + row.base + ", " + row.load.text());
        table.left("", (row) -> row.cell("frames/s", Measurement::rate));
        table.left("", (row) -> row.cell("p50", Measurement::p50Ns));
        table.left("", (row) -> row.cell("p99", Measurement::p99Ns));
        table.left("", (row) -> row.cell("cores", Measurement::cpu));
        table.left("", (row) -> "rounds " + row.ratios(Measurement::rate).count());

        return table.rows().toList();
    }

    /** Compares each configuration with the layout of Aeron Cluster that is fastest under the load. */
    private static List<Row> againstClusters(final Results results)
    {
        final List<Row> rows = new ArrayList<>();
        for (final Load load : results.measurements().stream().map(Measurement::load).distinct().toList())
        {
            Stream.of(2, 1, 0).flatMap((level) -> new Goals(results).clusterLayouts(level, load::equals).stream().limit(1))
                .forEach((peer) -> Stream.concat(Stream.of(Goals.BELAY), CONFIGURATIONS.stream())
                    .forEach((system) -> rows.add(new Row(results, system, system, peer, load))));
        }

        rows.removeIf((row) -> row.ratios(Measurement::rate).isEmpty());

        return rows;
    }

    private static List<Row> rows(final Results results, final String label, final String system, final String base)
    {
        return results.measurements().stream().map(Measurement::load).distinct()
            .map((load) -> new Row(results, label, system, base, load))
            .filter((row) -> !row.ratios(Measurement::rate).isEmpty()).toList();
    }
}
