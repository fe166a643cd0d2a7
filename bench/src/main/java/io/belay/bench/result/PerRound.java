package io.belay.bench.result;

import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.DoubleBinaryOperator;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * One value per round. Values of the same round were measured within seconds of each other, so their ratio is more reliable than
 * the ratio of two medians.
 *
 * @param values the values by round, in round order.
 */
public record PerRound(Map<Integer, Double> values)
{
    /**
     * Returns the mean value of each round's valid measurements. A round may have several.
     *
     * @param measurements measurements of one kind.
     * @param value        extracts the value from a measurement.
     */
    public static PerRound of(final Collection<Measurement> measurements, final ToDoubleFunction<Measurement> value)
    {
        return new PerRound(measurements.stream().filter(Measurement::valid)
            .collect(Collectors.groupingBy(Measurement::round, TreeMap::new, Collectors.averagingDouble(value))));
    }

    /**
     * Returns the ratios for the rounds that have both values and a positive base.
     */
    public PerRound dividedBy(final PerRound bases)
    {
        return combine(bases, (value, base) -> value / base);
    }

    /**
     * Returns the products for the rounds that have both values and a positive factor.
     */
    public PerRound times(final PerRound factors)
    {
        return combine(factors, (value, factor) -> value * factor);
    }

    /** Returns only the round with the largest value, or an empty result if there are no rounds. */
    PerRound largestOnly()
    {
        return new PerRound(values.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map::ofEntries).orElse(Map.of()));
    }

    /**
     * Returns the number of rounds.
     */
    public int count()
    {
        return values.size();
    }

    /**
     * Returns whether there are no rounds.
     */
    public boolean isEmpty()
    {
        return values.isEmpty();
    }

    /**
     * Returns the median over the rounds, or NaN if there are none.
     */
    public double median()
    {
        return median(array());
    }

    /**
     * Returns (largest - smallest) / median over the rounds, or NaN if there are none.
     */
    public double spread()
    {
        return spread(array());
    }

    /**
     * Returns the median of unsorted values, or NaN if there are none. For an even count it is the mean of the middle two.
     */
    public static double median(final double... values)
    {
        if (0 == values.length)
        {
            return Double.NaN;
        }

        final double[] sorted = values.clone();
        Arrays.sort(sorted);
        final int half = sorted.length / 2;

        return 0 == sorted.length % 2 ? (sorted[half - 1] + sorted[half]) / 2 : sorted[half];
    }

    /** Returns the median of one value of each element; NaN when there are none. */
    public static <T> double median(final Collection<T> elements, final ToDoubleFunction<T> value)
    {
        return median(elements.stream().mapToDouble(value).toArray());
    }

    /**
     * Returns (largest - smallest) / median of unsorted values: 0 if all are equal, NaN if there are none.
     */
    public static double spread(final double... values)
    {
        if (0 == values.length)
        {
            return Double.NaN;
        }

        final double width = Arrays.stream(values).max().orElseThrow() - Arrays.stream(values).min().orElseThrow();

        return 0 == width ? 0 : width / median(values);
    }

    private PerRound combine(final PerRound others, final DoubleBinaryOperator relation)
    {
        final Map<Integer, Double> combined = new TreeMap<>();
        values.forEach((round, value) ->
        {
            final double other = others.values.getOrDefault(round, 0.0);
            if (other > 0)
            {
                combined.put(round, relation.applyAsDouble(value, other));
            }
        });

        return new PerRound(combined);
    }

    private double[] array()
    {
        return values.values().stream().mapToDouble(Double::doubleValue).toArray();
    }
}
