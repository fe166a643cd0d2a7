package io.belay.journal.probe;

/**
 * What a probe has found.
 *
 * @param count       of its syncs.
 * @param medianNs    of their times.
 * @param p99Ns       of their times.
 * @param longestNs   of their times.
 * @param directBytes of the blocks that were written past the page cache; 0 when they went through it.
 */
public record SyncTimes(int count, long medianNs, long p99Ns, long longestNs, int directBytes)
{
}
