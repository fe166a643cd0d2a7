package io.belay.driver;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.belay.driver.seal.Datagram;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

import static io.aeron.logbuffer.FrameDescriptor.FRAME_ALIGNMENT;
import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;
import static io.aeron.protocol.DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET;
import static io.aeron.protocol.DataHeaderFlyweight.TERM_ID_FIELD_OFFSET;
import static io.aeron.protocol.DataHeaderFlyweight.TERM_OFFSET_FIELD_OFFSET;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Splits what a socket with {@code UDP_GRO} has received. The kernel joins any datagrams of one sending socket, also those of
 * different streams and those around a lost one. Java does not report their length, so the boundaries are found from the headers.
 */
final class CoalescedDatagrams
{
    private CoalescedDatagrams()
    {
    }

    /**
     * Returns the length of the first part that can be handled as one datagram. Malformed bytes form one part with all the rest.
     *
     * @param mayJoin whether data frames that are adjacent in their term buffer stay together.
     */
    static int firstLength(final DirectBuffer buffer, final int length, final boolean mayJoin)
    {
        if (Datagram.isEncrypted(buffer, length))
        {
            return Datagram.firstLength(buffer, length);
        }

        int end = wireLength(buffer, 0, length);
        if (mayJoin && isData(buffer, 0, length))
        {
            while (isData(buffer, end, length) && continuesFirst(buffer, end))
            {
                end += wireLength(buffer, end, length);
            }
        }

        return end;
    }

    private static int wireLength(final DirectBuffer buffer, final int offset, final int limit)
    {
        final int restLength = limit - offset;
        final int type = typeOf(buffer, offset, limit);
        final int frameLength = type < 0 ? -1 : buffer.getInt(offset, LITTLE_ENDIAN);
        final int length = switch (type)
        {
            case HeaderFlyweight.HDR_TYPE_PAD -> HEADER_LENGTH; // Only its header is sent.
            case HeaderFlyweight.HDR_TYPE_DATA -> 0 == frameLength ? HEADER_LENGTH : BitUtil.align(frameLength, FRAME_ALIGNMENT);
            case HeaderFlyweight.HDR_TYPE_SETUP, HeaderFlyweight.HDR_TYPE_RTTM -> frameLength;
            default -> restLength;
        };

        return length < HEADER_LENGTH ? restLength : Math.min(length, restLength);
    }

    /** Returns whether a complete data frame is at an offset. A heartbeat is none. */
    private static boolean isData(final DirectBuffer buffer, final int offset, final int limit)
    {
        return DataHeaderFlyweight.HDR_TYPE_DATA == typeOf(buffer, offset, limit) &&
            buffer.getInt(offset, LITTLE_ENDIAN) >= HEADER_LENGTH && buffer.getInt(offset, LITTLE_ENDIAN) <= limit - offset;
    }

    private static boolean continuesFirst(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(SESSION_ID_FIELD_OFFSET) == buffer.getLong(offset + SESSION_ID_FIELD_OFFSET) && // And stream id.
            buffer.getInt(TERM_ID_FIELD_OFFSET) == buffer.getInt(offset + TERM_ID_FIELD_OFFSET) &&
            buffer.getInt(TERM_OFFSET_FIELD_OFFSET, LITTLE_ENDIAN) + offset ==
            buffer.getInt(offset + TERM_OFFSET_FIELD_OFFSET, LITTLE_ENDIAN);
    }

    /** Returns the type of the frame at an offset, or -1 if no header is there. */
    private static int typeOf(final DirectBuffer buffer, final int offset, final int limit)
    {
        return limit - offset >= HEADER_LENGTH &&
            HeaderFlyweight.CURRENT_VERSION == buffer.getByte(offset + HeaderFlyweight.VERSION_FIELD_OFFSET) ?
            buffer.getShort(offset + HeaderFlyweight.TYPE_FIELD_OFFSET, LITTLE_ENDIAN) & 0xFFFF : -1;
    }
}
