package io.belay.transport;

import io.belay.support.api.PublicApi;

/**
 * Is notified when a sender's stream becomes available or unavailable. The methods are called from {@link InboundStream#poll}, on
 * the polling thread.
 */
@PublicApi
public interface SourceListener
{
    /** A listener that does nothing, for protocols whose messages identify the sender and show its liveness. */
    SourceListener NONE = new SourceListener()
    {
        @Override
        public void onSourceAvailable(final int sourceId)
        {
            // Ignored.
        }

        @Override
        public void onSourceUnavailable(final int sourceId)
        {
            // Ignored.
        }
    };

    /**
     * Called when a source has become available, before its first message is delivered.
     *
     * @param sourceId identifies the sender's stream.
     */
    void onSourceAvailable(int sourceId);

    /**
     * Called when a source has ended. Messages that had not been polled from it are lost.
     *
     * @param sourceId identifies the sender's stream.
     */
    void onSourceUnavailable(int sourceId);
}
