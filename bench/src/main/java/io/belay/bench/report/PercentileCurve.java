package io.belay.bench.report;

import java.util.ArrayList;
import java.util.List;

import io.belay.bench.result.Measurement;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramIterationValue;

/**
 * Reduces a latency distribution to the points needed to plot it by percentile.
 */
final class PercentileCurve
{
    private static final int TICKS_PER_HALF = 4;

    private PercentileCurve()
    {
    }

    /** Returns pairs of percentile and nanoseconds, in ascending order. */
    static List<double[]> of(final Series series)
    {
        final Histogram times = series.times();
        if (0 == times.getTotalCount())
        {
            // There is no histogram, for example for a sum of percentiles.
            return List.of(
                new double[]{50, series.median(Measurement::p50Ns)},
                new double[]{90, series.median(Measurement::p90Ns)},
                new double[]{99, series.median(Measurement::p99Ns)},
                new double[]{99.9, series.median(Measurement::p999Ns)});
        }

        final List<double[]> points = new ArrayList<>();
        points.add(new double[]{0, times.getMinNonZeroValue()});
        for (final HistogramIterationValue value : times.percentiles(TICKS_PER_HALF))
        {
            final int last = points.size() - 1;
            final double height = value.getValueIteratedTo();
            if (last > 0 && points.get(last)[1] == height && points.get(last - 1)[1] == height)
            {
                points.remove(last); // In a run of points with the same value, only the first and the last are needed.
            }

            points.add(new double[]{value.getPercentileLevelIteratedTo(), height});
        }

        return List.copyOf(points);
    }
}
