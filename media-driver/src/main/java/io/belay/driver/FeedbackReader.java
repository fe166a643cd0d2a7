package io.belay.driver;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

import io.aeron.driver.Configuration;
import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.protocol.ErrorFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.ResponseSetupFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads a {@linkplain SocketBacklog backlog} of status messages and NAKs from the socket of publications. Not thread-safe. */
final class FeedbackReader
{
    private final ByteBuffer input =
        BufferUtil.allocateDirectAligned(Configuration.MAX_UDP_PAYLOAD_LENGTH, BitUtil.CACHE_LINE_LENGTH);
    private final UnsafeBuffer frame = new UnsafeBuffer(input);
    private final StatusMessageFlyweight status = new StatusMessageFlyweight(frame);
    private final NakFlyweight nak = new NakFlyweight(frame);
    private final RttMeasurementFlyweight rtt = new RttMeasurementFlyweight(frame);
    private final ErrorFlyweight error = new ErrorFlyweight(frame);
    private final ResponseSetupFlyweight responseSetup = new ResponseSetupFlyweight(frame);

    /** What the reader needs of a socket, apart from Aeron's methods. */
    interface Socket
    {
        /** Makes one receive call. Returns the sender's address, or null if nothing has arrived. */
        InetSocketAddress read(ByteBuffer buffer);
    }

    /** Returns the number of datagrams read. */
    <S extends SendChannelEndpoint & Socket> int drain(final S socket, final DriverConductorProxy conductor)
    {
        int count = 0;
        for (InetSocketAddress source; count < SocketBacklog.READS_MAX && null != (source = socket.read(input)); count++)
        {
            if (socket.isValidFrame(frame, input.position()))
            {
                dispatch(socket, input.position(), source, conductor);
            }
        }

        return count;
    }

    private void dispatch(
        final SendChannelEndpoint socket, final int length, final InetSocketAddress source, final DriverConductorProxy conductor)
    {
        switch (status.headerType())
        {
            case HeaderFlyweight.HDR_TYPE_SM -> socket.onStatusMessage(status, frame, length, source, conductor);
            case HeaderFlyweight.HDR_TYPE_NAK -> socket.onNakMessage(nak, frame, length, source);
            case HeaderFlyweight.HDR_TYPE_RTTM -> socket.onRttMeasurement(rtt, frame, length, source);
            case HeaderFlyweight.HDR_TYPE_ERR -> socket.onError(error, frame, length, source, conductor);
            case HeaderFlyweight.HDR_TYPE_RSP_SETUP -> socket.onResponseSetup(responseSetup, frame, length, source, conductor);
            default ->
            {
                // No other frame concerns a publication.
            }
        }
    }
}
