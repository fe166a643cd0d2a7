package io.belay.bench.fanout;

/**
 * The parameters of a reader process.
 *
 * @param aeronDirectory the media driver's directory.
 * @param market         the market to follow.
 * @param live           number of readers that consume each frame as soon as it is committed.
 * @param stopped        number of additional readers that consume a few frames and then stop polling.
 * @param lastTxid       the txid of the last frame to read, starting from the first; or 0 to follow new commits until recording
 *                       ends.
 * @param times          the {@link FrameTimes} file that signals the start, and in which the first reader records delivery times.
 */
public record ReadSpec(String aeronDirectory, String market, int live, int stopped, long lastTxid, String times)
{
}
