package io.belay.bench.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

import io.belay.bench.result.Goals;
import io.belay.bench.result.Load;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.PerRound;

/**
 * What other settings or another build change under each load, as medians of each round's ratios.
 */
final class VariantRatios
{
    private VariantRatios()
    {
    }

    /** A line for each load that both were measured under. */
    static List<String> lines(final List<Measurement> all)
    {
        return Stream.of(
                lines(all, "variant", Goals.VARIANT, Goals.BELAY),
                lines(all, Goals.BELAY, Goals.BELAY, Goals.BASELINE),
                lines(all, "released client", Goals.RELEASED_CLIENT, Goals.BASELINE))
            .flatMap(List::stream).toList();
    }

    private static List<String> lines(final List<Measurement> all, final String label, final String system, final String base)
    {
        final List<String> lines = new ArrayList<>();
        for (final Load load : all.stream().map(Measurement::load).distinct().toList())
        {
            final Function<ToDoubleFunction<Measurement>, PerRound> ratios =
                (value) -> PerRound.of(of(all, system, load), value).dividedBy(PerRound.of(of(all, base, load), value));
            final PerRound rates = ratios.apply(Measurement::rate);
            if (!rates.isEmpty())
            {
                lines.add(String.format(Locale.ROOT,
                    "%s against %s, %-34s frames/s %.2f  p50 %.2f  p99 %.2f  cores %.2f  rounds %d", label, base, load.text(),
                    rates.median(), ratios.apply(Measurement::p50Ns).median(), ratios.apply(Measurement::p99Ns).median(),
                    ratios.apply(Measurement::cpu).median(), rates.count()));
            }
        }

        return lines;
    }

    private static List<Measurement> of(final List<Measurement> all, final String system, final Load load)
    {
        return all.stream().filter((each) -> system.equals(each.system()) && load.equals(each.load())).toList();
    }
}
