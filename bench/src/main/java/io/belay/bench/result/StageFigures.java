package io.belay.bench.result;

import org.HdrHistogram.Histogram;

/**
 * The latency statistics of one stage in a measurement window.
 *
 * @param key       the stage's name in JSON and logs.
 * @param label     the stage's display name.
 * @param count     the number of requests with a value for this stage.
 * @param p50Ns     the median latency.
 * @param p99Ns     the 99th percentile latency.
 * @param maxNs     the maximum latency.
 * @param histogram all latencies; see {@link HistogramText}.
 */
public record StageFigures(
    String key, String label, long count, long p50Ns, long p99Ns, long maxNs, String histogram)
{
    /**
     * Returns the statistics of a stage's histogram.
     */
    public static StageFigures of(final String key, final String label, final Histogram times)
    {
        return new StageFigures(
            key,
            label,
            times.getTotalCount(),
            times.getValueAtPercentile(50),
            times.getValueAtPercentile(99),
            times.getMaxValue(),
            HistogramText.of(times));
    }
}
