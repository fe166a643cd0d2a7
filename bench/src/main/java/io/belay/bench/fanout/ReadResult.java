package io.belay.bench.fanout;

/**
 * The result of a reader process.
 *
 * @param frames    the smallest number of frames that any live reader received.
 * @param bytes     bytes allocated per frame on the first reader's thread, as the median of the sampling intervals.
 * @param stretches the number of sampling intervals.
 * @param timeNs    time from the first reader's first frame until it finished.
 */
public record ReadResult(long frames, double bytes, int stretches, long timeNs)
{
}
