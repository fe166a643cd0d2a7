package io.belay.bench.report;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.bench.result.HistogramText;
import io.belay.bench.result.Load;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.PerRound;
import io.belay.bench.result.StageFigures;
import org.HdrHistogram.Histogram;

/**
 * All rounds of one system under one load. Statistics use the valid rounds, or all rounds if none is valid.
 *
 * @param system the measured system.
 * @param load   the load applied.
 * @param rounds at least one measurement, in round order.
 */
record Series(String system, Load load, List<Measurement> rounds)
{
    boolean isValid()
    {
        return rounds.stream().anyMatch(Measurement::valid);
    }

    List<Measurement> counted()
    {
        return isValid() ? rounds.stream().filter(Measurement::valid).toList() : rounds;
    }

    double median(final ToDoubleFunction<Measurement> value)
    {
        return PerRound.median(counted(), value);
    }

    double spread(final ToDoubleFunction<Measurement> value)
    {
        return PerRound.spread(counted().stream().mapToDouble(value).toArray());
    }

    /** Returns one histogram of all requests in the counted rounds; empty if the rounds have no histograms. */
    Histogram times()
    {
        return sum(counted().stream().map(Measurement::histogram));
    }

    /** Returns the statistics of the counted rounds as one list per stage, omitting stages without values. */
    Collection<List<StageFigures>> stages()
    {
        return counted().stream().flatMap((each) -> each.stages().stream()).filter((stage) -> stage.count() > 0)
            .collect(Collectors.groupingBy(StageFigures::key, LinkedHashMap::new, Collectors.toList())).values();
    }

    /** Merges encoded histograms, skipping missing ones. */
    static Histogram sum(final Stream<String> histograms)
    {
        final Histogram sum = HistogramText.empty();
        histograms.filter(Series::hasText).forEach((each) -> sum.add(HistogramText.parse(each)));

        return sum;
    }

    /** Returns the key by which series share a chart. It omits the number of markets, which is part of the system's name. */
    Group group()
    {
        return new Group(load.kind(), load.inFlight(), load.rate(), load.burst(), load.bytes());
    }

    /** Returns the display name. The number of markets appears only once, even if the system's name includes it. */
    String title()
    {
        final String label = KnownSystem.labelOf(system);
        final String markets = label.indexOf(',') < 0 ? "" : label.substring(label.indexOf(','));

        return label + ", " + (load.text().endsWith(markets) ?
            load.text().substring(0, load.text().length() - markets.length()) : load.text());
    }

    boolean isFloor()
    {
        return system.startsWith("floor-");
    }

    static boolean hasText(final String text)
    {
        return null != text && !text.isEmpty();
    }

    /** A load without its number of markets. */
    record Group(String kind, int inFlight, double rate, int burst, int bytes)
    {
        boolean isClosed()
        {
            return "closed".equals(kind);
        }
    }
}
