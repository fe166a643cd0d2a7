package io.belay.fanout;

import io.belay.support.api.PublicApi;

/**
 * What a reader does when its position in a market is no longer available, because retention has deleted the next frame or the
 * log has diverged from what was read. A reset affects only that market. See {@link BelayReader.Context#whenGone}.
 */
@PublicApi
public enum WhenGone
{
    /** Throws a {@link ReaderException} with the code {@code RETIRED} or {@code ANOTHER_HISTORY}. This is the default. */
    STOP,
    /**
     * Continues with the oldest frame that the node retains. If the log has diverged, txids that were already delivered are
     * delivered again.
     */
    OLDEST,
    /** Skips to the end of the log, and continues with the frames that are committed from then on. */
    NEWEST
}
