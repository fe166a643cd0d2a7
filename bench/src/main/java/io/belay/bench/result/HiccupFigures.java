package io.belay.bench.result;

import java.util.List;

/**
 * The platform's scheduling jitter during a measurement window: how late an otherwise idle thread woke up from parking.
 *
 * @param p50Ns     the median delay.
 * @param p99Ns     the 99th percentile of the delays.
 * @param maxNs     the longest delay.
 * @param histogram all delays; see {@link HistogramText}.
 * @param intervals the longest delay of each interval.
 */
public record HiccupFigures(long p50Ns, long p99Ns, long maxNs, String histogram, List<Interval> intervals)
{
    /**
     * The longest delay in one interval.
     *
     * @param startNs the interval's offset from the start of the window.
     * @param maxNs   the longest delay.
     */
    public record Interval(long startNs, long maxNs)
    {
    }
}
