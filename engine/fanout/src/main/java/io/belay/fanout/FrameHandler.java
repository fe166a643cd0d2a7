package io.belay.fanout;

import io.belay.support.api.PublicApi;

/**
 * Receives the frames of a {@link BelayReader}, each once and in its market's order, on the thread that polls. The handler may
 * call {@link BelayReader#positions()} and {@link BelayReader#close()}, but must not poll the reader. A slow handler delays only
 * its own reader.
 */
@FunctionalInterface
@PublicApi
public interface FrameHandler
{
    /**
     * Handles one frame. If this method throws, the exception propagates from the poll and the frame counts as not handled: it is
     * delivered again, before any later frame of its market.
     *
     * @param frame the frame. The object and its buffers are valid only during this call.
     */
    void onFrame(CommittedFrame frame);
}
