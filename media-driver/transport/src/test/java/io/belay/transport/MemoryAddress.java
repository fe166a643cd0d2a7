package io.belay.transport;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;

/**
 * The parts of a channel that connect in-memory senders to readers, matched as the media driver matches them.
 *
 * @param destination the media and endpoint, or the whole channel if it is not an Aeron URI.
 * @param streamId the stream id.
 * @param sessionId the session id of one source, or null for any source.
 * @param isSpy whether a reader is a spy.
 * @param spiesSimulateConnection whether spies alone make a sender connected.
 */
record MemoryAddress(
    String destination, int streamId, Integer sessionId, boolean isSpy, boolean spiesSimulateConnection)
{
    static MemoryAddress of(final String channel, final int streamId)
    {
        if (!channel.startsWith("aeron"))
        {
            return new MemoryAddress(channel, streamId, null, false, false);
        }

        final ChannelUri uri = ChannelUri.parse(channel);
        final String endpoint = uri.get(CommonContext.ENDPOINT_PARAM_NAME, "");
        final String sessionId = uri.get(CommonContext.SESSION_ID_PARAM_NAME);

        return new MemoryAddress(
            uri.media() + ':' + endpoint,
            streamId,
            null == sessionId ? null : Integer.valueOf(sessionId),
            ChannelUri.SPY_QUALIFIER.equals(uri.prefix()),
            Boolean.parseBoolean(uri.get(CommonContext.SPIES_SIMULATE_CONNECTION_PARAM_NAME)));
    }

    boolean reaches(final MemoryAddress reader, final int sourceId)
    {
        return destination.equals(reader.destination) &&
            streamId == reader.streamId &&
            (null == reader.sessionId || reader.sessionId == sourceId);
    }
}
