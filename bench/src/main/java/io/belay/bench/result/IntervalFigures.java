package io.belay.bench.result;

/**
 * The latencies of the requests scheduled in one interval of a measurement window.
 *
 * @param startNs the interval's offset from the start of the window.
 * @param count   the number of requests.
 * @param p50Ns   the median latency.
 * @param p99Ns   the 99th percentile latency.
 * @param maxNs   the maximum latency.
 */
public record IntervalFigures(long startNs, long count, long p50Ns, long p99Ns, long maxNs)
{
}
