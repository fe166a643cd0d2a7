package io.belay.transport;

import io.belay.support.api.PublicApi;
import org.agrona.ErrorHandler;

/**
 * A factory for streams, over Aeron or in memory for tests and simulation.
 * <p>
 * Opening a stream may block until the media driver responds, so do it when an agent starts or on rare events. An agent that must
 * keep serving others in the meantime uses {@link #outboundSoon}.
 */
@PublicApi
public interface Streams
{
    /**
     * Opens an outbound stream. Blocks until the media driver responds.
     *
     * @param channel  an Aeron channel URI; see {@link Channels}.
     * @param streamId the stream id within the channel.
     * @return the stream, which the caller must close.
     */
    OutboundStream outbound(String channel, int streamId);

    /**
     * Opens an outbound stream asynchronously. Until it is open, the stream behaves as if it had no receiver. The default
     * implementation calls {@link #outbound}.
     *
     * @param channel   an Aeron channel URI; see {@link Channels}.
     * @param streamId  the stream id within the channel.
     * @param onRefusal called on the thread that uses the stream if the driver rejects it. The stream then never connects.
     * @return the stream, which the caller must close.
     */
    default OutboundStream outboundSoon(final String channel, final int streamId, final ErrorHandler onRefusal)
    {
        return outbound(channel, streamId);
    }

    /**
     * Opens an inbound stream, which receives from every source on the channel, or from only one if the channel specifies a
     * session id. Blocks until the media driver responds.
     *
     * @param channel  an Aeron channel URI; see {@link Channels}. A spy channel reads a local publication directly.
     * @param streamId the stream id within the channel.
     * @param listener notified of sources from within {@link InboundStream#poll}, on the polling thread.
     * @return the stream, which the caller must close.
     */
    InboundStream inbound(String channel, int streamId, SourceListener listener);
}
