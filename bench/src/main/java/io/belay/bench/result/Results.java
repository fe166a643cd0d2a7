package io.belay.bench.result;

import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

import io.belay.bench.result.BenchFile.Figure;

/**
 * The results of a run, with helpers that turn them into rows of a table of goals. Ratios are computed per round, because the
 * machine's speed changes between rounds, and a row's value is the median over the rounds.
 * <p>
 * A row that cannot be computed is "unknown". It has the value 0, no rounds, and a note that explains what is missing.
 *
 * @param measurements the measurements of all rounds.
 * @param figures      the other metrics of all rounds.
 * @param isQuick      whether the run was too short for JIT warm-up. Its rows then have values but are "unknown", except for
 *                     those from {@link #none}.
 */
public record Results(List<Measurement> measurements, List<Figure> figures, boolean isQuick)
{
    static final String NOT_MEASURED = "not measured";

    PerRound figure(final String name)
    {
        return largest(name::equals);
    }

    /** Returns each round's largest value among the metrics whose name matches. */
    PerRound largest(final Predicate<String> filter)
    {
        return new PerRound(figures.stream().filter((each) -> filter.test(each.name()))
            .collect(Collectors.toMap(Figure::round, Figure::value, Math::max, TreeMap::new)));
    }

    /** Returns the valid and invalid measurements of one system under the matching loads. */
    public List<Measurement> of(final String system, final Predicate<Load> filter)
    {
        return measurements.stream().filter((each) -> system.equals(each.system()) && filter.test(each.load())).toList();
    }

    /**
     * Returns one system's values in its closed or open loops. An open loop that missed its rate counts too: latency is measured
     * from the scheduled send time, so it includes the delay.
     */
    PerRound loop(final String system, final boolean isClosed, final ToDoubleFunction<Measurement> value)
    {
        return new PerRound(of(system, (load) -> isClosed == load.isClosed()).stream()
            .filter((each) -> each.count() > 0 && 0 == each.failed())
            .collect(Collectors.toMap(Measurement::round, value::applyAsDouble, Math::max, TreeMap::new)));
    }

    /** Returns a latency of one system in the open loop, divided by that of another system. */
    PerRound latencyRatio(final String system, final String base, final ToDoubleFunction<Measurement> value)
    {
        return loop(system, false, value).dividedBy(loop(base, false, value));
    }

    /** Returns the rate of one system in the closed loop, divided by that of another system. */
    PerRound rateRatio(final String system, final String base)
    {
        return loop(system, true, Measurement::rate).dividedBy(loop(base, true, Measurement::rate));
    }

    /** Returns the row for the ratio of two metrics. */
    Goal ratio(final String name, final Bounds bounds, final String figure, final String base)
    {
        return ratio(name, bounds, figure(figure).dividedBy(figure(base)));
    }

    Goal ratio(final String name, final Bounds bounds, final PerRound ratios)
    {
        return goal(name, "x", bounds, ratios, NOT_MEASURED);
    }

    /** Returns the row for one metric. */
    Goal goal(final String name, final String unit, final Bounds bounds, final String figure)
    {
        return goal(name, unit, bounds, figure(figure), NOT_MEASURED);
    }

    /** Returns a row about speed or resources; {@code missing} is its note if there are no values. */
    Goal goal(final String name, final String unit, final Bounds bounds, final PerRound values, final String missing)
    {
        final Goal goal = evaluate(name, unit, bounds, values, missing);

        return isQuick && !values.isEmpty() ? goal.noted(Goal.UNKNOWN, "not evaluated in a quick run") : goal;
    }

    /** Returns a correctness row, whose metric counts events that must never happen. It is evaluated even in a quick run. */
    Goal none(final String name, final String unit, final String figure, final String missing)
    {
        return evaluate(name, unit, Bounds.ZERO, figure(figure), missing);
    }

    private static Goal evaluate(
        final String name, final String unit, final Bounds bounds, final PerRound values, final String missing)
    {
        if (values.isEmpty())
        {
            return new Goal(name, 0, 0, unit, 0, bounds.must(), bounds.aim(), bounds.lowerIsBetter(), Goal.UNKNOWN, missing);
        }

        return new Goal(name, values.median(), values.spread(), unit, values.count(), bounds.must(), bounds.aim(),
            bounds.lowerIsBetter(), bounds.met(values.median()), null);
    }
}
