package io.belay.transport;

/**
 * Is told when a sender's stream comes and goes. Called during {@link InboundStream#poll}, on the poller's thread.
 */
public interface SourceListener
{
    /** For streams whose messages say themselves who sends, and that it lives. */
    SourceListener NONE = new SourceListener()
    {
        @Override
        public void onSourceAvailable(final int sourceId)
        {
            // See above.
        }

        @Override
        public void onSourceUnavailable(final int sourceId)
        {
            // See above.
        }
    };

    /**
     * @param sourceId of the stream that can now be heard.
     */
    void onSourceAvailable(int sourceId);

    /**
     * What was not polled from it before is lost.
     *
     * @param sourceId of the stream that has ended.
     */
    void onSourceUnavailable(int sourceId);
}
