package io.belay.fanout;

/**
 * What a reader does when its place in a market is gone: retention has deleted the next frame, or what it has read is of another
 * history. Its other markets go on where they are.
 */
public enum WhenGone
{
    /** It throws a {@link ReaderException}, RETIRED or ANOTHER_HISTORY. */
    STOP,
    /** It goes on with the first frame that its node keeps. After another history, txids that were handed over come again. */
    OLDEST,
    /** It goes on with the frames that are committed from then on. */
    NEWEST
}
