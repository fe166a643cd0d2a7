package io.belay.bench.fanout;

/**
 * What a process with readers is told.
 *
 * @param aeronDirectory of the media driver.
 * @param market         that is followed.
 * @param live           how many readers take each frame as soon as it is committed.
 * @param stopped        how many more take some frames, and then poll no more.
 * @param lastTxid       of the frame that is the last one, read from the first on; 0 to follow what is committed from now on,
 *                       until no more times are wanted.
 * @param times          file that says when to begin; in it the first reader notes when it had each frame.
 */
public record ReadSpec(String aeronDirectory, String market, int live, int stopped, long lastTxid, String times)
{
}
