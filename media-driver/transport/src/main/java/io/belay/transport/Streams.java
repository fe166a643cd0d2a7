package io.belay.transport;

import org.agrona.ErrorHandler;

/**
 * Opens streams: over Aeron, or in memory for tests and simulation.
 * <p>
 * Opening may block for as long as the media driver takes to answer; it belongs to the start of an agent, or to a rare
 * event. Where others would have to wait meanwhile, a stream is opened {@link #outboundSoon soon}.
 */
public interface Streams
{
    /**
     * Opens a stream that sends.
     *
     * @param channel  as the node names it builds it.
     * @param streamId within the channel.
     * @return the stream; its caller closes it.
     */
    OutboundStream outbound(String channel, int streamId);

    /**
     * Opens a stream that sends, and does not wait for it: nobody receives until it is there.
     *
     * @param channel   as the node names it builds it.
     * @param streamId  within the channel.
     * @param onRefusal told on the stream's thread when it cannot be opened; then nobody ever receives.
     * @return the stream; its caller closes it.
     */
    default OutboundStream outboundSoon(final String channel, final int streamId, final ErrorHandler onRefusal)
    {
        return outbound(channel, streamId);
    }

    /**
     * Opens a stream that receives from every source on the channel, or from the one whose session id the channel
     * names.
     *
     * @param channel  as the node names it builds it; a spy channel reads a publication of this machine at its source.
     * @param streamId within the channel.
     * @param listener that is told of sources; during poll, on the poller's thread.
     * @return the stream; its caller closes it.
     */
    InboundStream inbound(String channel, int streamId, SourceListener listener);
}
