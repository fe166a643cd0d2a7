package io.belay.driver;

import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.DataHeaderFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Hears of the sockets of a driver, and of what comes to them: for a thread that runs the driver and sleeps in between. It is
 * told by the thread that runs the driver then.
 */
abstract class WatchedSockets
{
    /** Before the driver starts. */
    final void listenTo(final MediaDriver.Context context)
    {
        context.sendChannelEndpointSupplier(this::sendEndpoint).receiveChannelEndpointSupplier(this::receiveEndpoint);
    }

    abstract void onOpened(DatagramChannel socket);

    /** Any of them: it keeps its port until whoever watches it has let go. */
    abstract void onClosed();

    /** A datagram of so many bytes has come, with something for the readers of a stream. */
    abstract void onData(int sessionId, int streamId, int length);

    private SendChannelEndpoint sendEndpoint(
        final UdpChannel channel, final AtomicCounter status, final MediaDriver.Context context)
    {
        return new SendChannelEndpoint(channel, status, context)
        {
            @Override
            public void openDatagramChannel(final AtomicCounter statusIndicator)
            {
                super.openDatagramChannel(statusIndicator);
                onOpened(receiveDatagramChannel());
            }

            @Override
            public void close()
            {
                super.close();
                onClosed();
            }
        };
    }

    private ReceiveChannelEndpoint receiveEndpoint(
        final UdpChannel channel,
        final DataPacketDispatcher dispatcher,
        final AtomicCounter status,
        final MediaDriver.Context context)
    {
        return new ReceiveChannelEndpoint(channel, dispatcher, status, context)
        {
            @Override
            public void openDatagramChannel(final AtomicCounter statusIndicator)
            {
                super.openDatagramChannel(statusIndicator);
                onOpened(receiveDatagramChannel());
            }

            @Override
            public int onDataPacket(
                final DataHeaderFlyweight header,
                final UnsafeBuffer buffer,
                final int length,
                final InetSocketAddress source,
                final int transportIndex)
            {
                if (length > DataHeaderFlyweight.HEADER_LENGTH) // Else it only says that the sender lives.
                {
                    onData(header.sessionId(), header.streamId(), length);
                }

                return super.onDataPacket(header, buffer, length, source, transportIndex);
            }

            @Override
            public void close()
            {
                super.close();
                onClosed();
            }
        };
    }
}
