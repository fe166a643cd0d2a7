package io.belay.driver;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * A sending socket that passes many datagrams to the kernel in one call, with UDP segmentation offload. If the kernel refuses
 * that, it sends them one by one. Java cannot attach the segment length to a call, so it is an option of the socket, which would
 * also split any longer single datagram.
 */
class SegmentingSocket extends SendChannelEndpoint
{
    /** Changing the segment length and changing it back costs two calls, which fewer datagrams do not repay. */
    static final int COUNT_MIN = 3;
    /** Offload is tried again after this time, because the route may have changed. */
    static final long SUSPENSION_NS = 60_000_000_000L;

    private final UdpOffload offload;
    private final List<InetSocketAddress> destinations = new ArrayList<>();
    private boolean isSupported;
    /** The rest of a batch that did not fit is sent one by one, so that each attempt need not encrypt all of it. */
    private boolean isFull;
    private int optionValue;
    private int suspendedLengthMin = Integer.MAX_VALUE;
    private long suspendedNs;

    SegmentingSocket(
        final UdpOffload offload, final UdpChannel channel, final AtomicCounter status, final MediaDriver.Context context)
    {
        super(channel, status, context);
        this.offload = offload;
    }

    @Override
    public void openDatagramChannel(final AtomicCounter statusIndicator)
    {
        super.openDatagramChannel(statusIndicator);
        isSupported = offload.isEnabled() && !udpChannel.isChannelSendTimestampEnabled() &&
            UdpOptions.canSegment(sendDatagramChannel);
    }

    final UdpOffload offload()
    {
        return offload;
    }

    /** Returns whether it is useful to collect datagrams of this length. */
    final boolean segments(final int length)
    {
        if (length >= suspendedLengthMin && context.senderCachedNanoClock().nanoTime() - suspendedNs >= SUSPENSION_NS)
        {
            suspendedLengthMin = Integer.MAX_VALUE;
        }

        return isSupported && length < suspendedLengthMin && DatagramBatch.fits(COUNT_MIN, length);
    }

    /** Sends datagrams of at least this length one by one for a while. Shorter ones may still fit the path's MTU. */
    final void suspend(final int lengthMin)
    {
        suspendedLengthMin = lengthMin;
        suspendedNs = context.senderCachedNanoClock().nanoTime();
        offload.onFallback();
        setSegmentLength(0);
    }

    /** Sends one frame to all destinations, regardless of the congestion window. Returns the number of its bytes sent. */
    int transmit(final ByteBuffer frame)
    {
        if (frame.remaining() > optionValue && !setSegmentLength(0))
        {
            return 0;
        }

        destinations.clear();
        final int sentLength = super.send(frame);
        if (0 == sentLength)
        {
            setSegmentLength(0); // Older kernels refuse even short datagrams while the option does not suit the route.
        }

        return sentLength;
    }

    /** Aeron keeps the destinations private, so they are learned by sending the first datagram of a batch on its own. */
    @Override
    public final void sendHook(final ByteBuffer buffer, final InetSocketAddress address)
    {
        if (udpChannel.isMultiDestination())
        {
            destinations.add(address);
        }
    }

    /** Returns datagrams as they are sent, each longer by the same amount; or null if they must be sent one by one. */
    ByteBuffer encode(final ByteBuffer datagrams, final int segmentLength)
    {
        return datagrams;
    }

    /** Sends the datagrams of a {@link DatagramBatch}. Returns the total length of those that were sent. */
    final int transmitAll(final ByteBuffer datagrams, final int segmentLength)
    {
        final int start = datagrams.position();
        final int end = datagrams.limit();
        final boolean isBatch = end - start > (COUNT_MIN - 1) * segmentLength && segments(segmentLength) && !isFull;
        final int singlesEnd = !isBatch ? end : udpChannel.isMultiDestination() ? start + segmentLength : start;
        final int offset = transmitEach(datagrams, start, singlesEnd, segmentLength);
        final int sentEnd = isBatch && offset == singlesEnd ? transmitAtOnce(datagrams, offset, end, segmentLength) : offset;
        isFull = sentEnd < end;

        return sentEnd - start;
    }

    /** Returns the offset of the first datagram that was not sent. */
    private int transmitEach(final ByteBuffer datagrams, final int start, final int end, final int segmentLength)
    {
        for (int offset = start; offset < end; offset += segmentLength)
        {
            if (0 == transmit(datagrams.limit(Math.min(end, offset + segmentLength)).position(offset)))
            {
                return offset;
            }
        }

        return end;
    }

    /** Returns the offset of the first datagram that was not sent. */
    private int transmitAtOnce(final ByteBuffer datagrams, final int start, final int end, final int segmentLength)
    {
        final int count = (end - start + segmentLength - 1) / segmentLength;
        final ByteBuffer encoded = encode(datagrams.limit(end).position(start), segmentLength);
        if (null == encoded || !setSegmentLength(segmentLength + (encoded.remaining() - (end - start)) / count))
        {
            return transmitEach(datagrams, start, end, segmentLength);
        }

        try
        {
            final boolean isSent = write(encoded);
            offload.onSent(isSent ? count : 0);

            return isSent ? end : start;
        }
        catch (final PortUnreachableException | NoRouteToHostException ex)
        {
            return transmitEach(datagrams, start, end, segmentLength); // The error concerns an earlier datagram.
        }
        catch (final IOException ex)
        {
            // Kernels report a refusal as EIO, EINVAL or EMSGSIZE. If single datagrams fail too, offload is not the cause.
            setSegmentLength(0);
            final int offset = transmitEach(datagrams, start, end, segmentLength);
            if (offset > start)
            {
                suspend(segmentLength);
            }

            return offset;
        }
    }

    /** Returns false if the socket's buffer is full. The kernel takes all of a batch or nothing. */
    private boolean write(final ByteBuffer batch) throws IOException
    {
        if (!udpChannel.isMultiDestination())
        {
            return sendDatagramChannel.isConnected() && sendDatagramChannel.write(batch) > 0;
        }

        final int start = batch.position();
        boolean isSent = true;
        for (int i = 0; isSent && i < destinations.size(); i++)
        {
            isSent = sendDatagramChannel.send(batch.position(start), destinations.get(i)) > 0;
        }

        return isSent;
    }

    private boolean setSegmentLength(final int length)
    {
        if (length != optionValue && UdpOptions.trySet(sendDatagramChannel, UdpOptions.UDP_SEGMENT, length))
        {
            optionValue = length;
        }

        return length == optionValue;
    }
}
