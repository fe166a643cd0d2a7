package io.belay.driver;

import java.nio.ByteBuffer;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;

/** Encodes the Aeron frames that {@link PublicationControl} sends. A result is valid until the next call. Not thread-safe. */
final class ProbeFrames
{
    private final ByteBuffer heartbeatBuffer = ByteBuffer.allocateDirect(DataHeaderFlyweight.HEADER_LENGTH);
    private final DataHeaderFlyweight heartbeat = new DataHeaderFlyweight(heartbeatBuffer);
    private final ByteBuffer requestBuffer = ByteBuffer.allocateDirect(RttMeasurementFlyweight.HEADER_LENGTH);
    private final RttMeasurementFlyweight request = new RttMeasurementFlyweight(requestBuffer);

    ProbeFrames()
    {
        heartbeat.version(HeaderFlyweight.CURRENT_VERSION)
            .flags(DataHeaderFlyweight.BEGIN_AND_END_FLAGS)
            .headerType(HeaderFlyweight.HDR_TYPE_DATA);
        request.version(HeaderFlyweight.CURRENT_VERSION)
            .flags(RttMeasurementFlyweight.REPLY_FLAG)
            .headerType(HeaderFlyweight.HDR_TYPE_RTTM)
            .frameLength(RttMeasurementFlyweight.HEADER_LENGTH);
    }

    ByteBuffer heartbeat(final int sessionId, final int streamId, final int termId, final int termOffset)
    {
        heartbeat.sessionId(sessionId).streamId(streamId).termId(termId).termOffset(termOffset);

        return heartbeatBuffer.clear();
    }

    /** The receiver returns the timestamp field without interpreting it, so the field can carry the request's number. */
    ByteBuffer rttRequest(final int sessionId, final int streamId, final long number)
    {
        request.sessionId(sessionId).streamId(streamId).echoTimestampNs(number);

        return requestBuffer.clear();
    }
}
