package io.belay.journal.probe;

/**
 * The result of a {@link SyncProbe}.
 *
 * @param count       number of fsyncs measured.
 * @param medianNs    median latency.
 * @param p99Ns       99th percentile latency.
 * @param longestNs   maximum latency.
 * @param directBytes direct I/O block size in bytes, or 0 if the writes went through the page cache.
 */
public record SyncTimes(int count, long medianNs, long p99Ns, long longestNs, int directBytes)
{
}
