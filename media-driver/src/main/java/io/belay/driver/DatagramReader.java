package io.belay.driver;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads from the sockets of a driver's subscriptions, in place of Aeron's poller, which handles only one datagram per socket and
 * duty cycle. It dispatches all that it reads at once, because a selector would not report the socket again. Not thread-safe.
 */
final class DatagramReader
{
    /** The kernel silently truncates coalesced datagrams that do not fit. */
    private static final int CAPACITY = 64 << 10;

    /** The kernel coalesces at most this many datagrams. */
    private static final int COALESCED_MAX = 64;
    /** A shorter datagram is unlikely to have a successor, so no system call is spent on looking for one. */
    private static final int LONG_DATAGRAM_BYTES = 1024;

    /** The extra space lets a header be read at any offset. */
    private final ByteBuffer memory =
        BufferUtil.allocateDirectAligned(CAPACITY + BitUtil.CACHE_LINE_LENGTH, BitUtil.CACHE_LINE_LENGTH);
    private final ByteBuffer input = memory.slice(0, CAPACITY);
    private final UnsafeBuffer received = new UnsafeBuffer(memory);
    private final UnsafeBuffer datagram = new UnsafeBuffer(memory);
    private final DataHeaderFlyweight data = new DataHeaderFlyweight(memory);
    private final SetupFlyweight setup = new SetupFlyweight(memory);
    private final RttMeasurementFlyweight rtt = new RttMeasurementFlyweight(memory);
    private InetSocketAddress source;

    /** What the reader needs of a socket, apart from Aeron's methods. */
    interface Socket
    {
        /** Makes one receive call. Returns the sender's address, or null if nothing has arrived. */
        InetSocketAddress read(ByteBuffer buffer);

        /** Returns the length of the first datagram in what was read. */
        int firstLength(DataHeaderFlyweight first, int length);

        /** Decrypts a datagram in place if necessary, and returns whether it is a valid frame. */
        boolean admits(UnsafeBuffer datagram, int length, InetSocketAddress source);
    }

    /** Returns the number of bytes read. A refused datagram costs one system call, rather than a duty cycle of the driver. */
    <S extends ReceiveChannelEndpoint & Socket> int poll(final S socket, final SocketBacklog backlog)
    {
        int totalLength = 0;
        boolean expectsMore = true;
        int count = 0;
        for (; expectsMore && count < SocketBacklog.READS_MAX && totalLength < CAPACITY; count++)
        {
            final InetSocketAddress from = socket.read(input);
            if (null == from)
            {
                break;
            }

            source = from;
            final int length = input.position();
            totalLength += length;
            expectsMore = !dispatchAll(socket, length) || length >= LONG_DATAGRAM_BYTES || backlog.isSuspected();
        }

        backlog.onPoll(count);

        return totalLength;
    }

    /** Returns the sender of the latest datagram. */
    InetSocketAddress source()
    {
        return source;
    }

    /** Returns false if a datagram was refused. */
    private <S extends ReceiveChannelEndpoint & Socket> boolean dispatchAll(final S socket, final int limit)
    {
        int refusedCount = 0;
        int offset = 0;
        do
        {
            datagram.wrap(received, offset, received.capacity() - offset);
            data.wrap(datagram);
            final int length = socket.firstLength(data, limit - offset);
            if (socket.admits(datagram, length, source))
            {
                dispatch(socket, length);
            }
            else
            {
                refusedCount++;
            }

            offset += length;
        }
        while (offset < limit && refusedCount < COALESCED_MAX);

        return 0 == refusedCount;
    }

    private void dispatch(final ReceiveChannelEndpoint socket, final int length)
    {
        final int type = data.headerType();
        if (HeaderFlyweight.HDR_TYPE_DATA == type || HeaderFlyweight.HDR_TYPE_PAD == type)
        {
            socket.onDataPacket(data, datagram, length, source, 0);
        }
        else if (HeaderFlyweight.HDR_TYPE_SETUP == type)
        {
            setup.wrap(datagram);
            socket.onSetupMessage(setup, datagram, length, source, 0);
        }
        else if (HeaderFlyweight.HDR_TYPE_RTTM == type)
        {
            rtt.wrap(datagram);
            socket.onRttMeasurement(rtt, datagram, length, source, 0);
        }
    }
}
