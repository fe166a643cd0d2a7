package io.belay.bench.fanout;

/**
 * What a process with readers found.
 *
 * @param frames    of that live reader which got the fewest.
 * @param bytes     allocated for each frame on the first reader's thread: the median of many stretches.
 * @param stretches how many these were.
 * @param timeNs    from the first reader's first frame until it ended.
 */
public record ReadResult(long frames, double bytes, int stretches, long timeNs)
{
}
