package io.belay.bench.compare;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

import io.belay.bench.result.Goals;
import io.belay.bench.result.Load;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.PerRound;

/**
 * What other settings change: for each load the variant against Belay, as medians of each round's ratios.
 */
final class VariantRatios
{
    private VariantRatios()
    {
    }

    /** A line for each load that both were measured under. */
    static List<String> lines(final List<Measurement> all)
    {
        return all.stream().filter((each) -> Goals.VARIANT.equals(each.system())).map(Measurement::load).distinct()
            .filter((load) -> !ratios(all, load, Measurement::rate).isEmpty())
            .map((load) -> String.format(Locale.ROOT,
                "variant against belay, %-34s frames/s %.2f  p50 %.2f  p99 %.2f  cores %.2f  rounds %d", load.text(),
                ratios(all, load, Measurement::rate).median(), ratios(all, load, Measurement::p50Ns).median(),
                ratios(all, load, Measurement::p99Ns).median(), ratios(all, load, Measurement::cpu).median(),
                ratios(all, load, Measurement::rate).count()))
            .toList();
    }

    private static PerRound ratios(final List<Measurement> all, final Load load, final ToDoubleFunction<Measurement> value)
    {
        return PerRound.of(of(all, Goals.VARIANT, load), value).dividedBy(PerRound.of(of(all, Goals.BELAY, load), value));
    }

    private static List<Measurement> of(final List<Measurement> all, final String system, final Load load)
    {
        return all.stream().filter((each) -> system.equals(each.system()) && load.equals(each.load())).toList();
    }
}
