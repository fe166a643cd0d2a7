package io.belay.driver;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

import io.aeron.CommonContext;
import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.exceptions.InvalidChannelException;
import io.aeron.driver.media.ImageConnection;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.exceptions.AeronException;
import io.aeron.protocol.DataHeaderFlyweight;
import io.belay.driver.seal.Datagram;
import io.belay.driver.seal.Opener;
import io.belay.driver.seal.Sealer;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Makes the ends of a driver's sockets. They tell a thread that sleeps of what comes, and they seal and open each datagram: one
 * kind does both, since a driver has one supplier. Spies and shared memory lie above them.
 * <p>
 * Aeron's sender runs the sending ends and its receiver the others, maybe on two threads: each has a sealer and an opener.
 */
final class Endpoints
{
    private static final int SKIPPED_MAX = 63;

    private final WatchedSockets watch;
    private final Link link;
    private final RoleGate gate;
    private final Sealer sendersSealer;
    private final Opener sendersOpener;
    private final Sealer receiversSealer;
    private final Opener receiversOpener;

    private Endpoints(final WatchedSockets watch, final Link link, final RequestSessions sessions)
    {
        this.watch = null == watch ? WatchedSockets.NOBODY : watch;
        this.link = link;
        gate = null == link ? null : new RoleGate(link::keyring, sessions, link::onForbidden);
        sendersSealer = null == link ? null : link.newSealer();
        sendersOpener = null == link ? null : link.newOpener();
        receiversSealer = null == link ? null : link.newSealer();
        receiversOpener = null == link ? null : link.newOpener();
    }

    /**
     * Before the driver starts. With neither of the two it keeps Aeron's own.
     *
     * @param watch         null where no thread sleeps.
     * @param link          null where there is no secret file.
     * @param servesClients false for the driver of a coordinator.
     */
    static void install(
        final MediaDriver.Context context, final WatchedSockets watch, final Link link, final boolean servesClients)
    {
        if (null != watch || null != link)
        {
            final Endpoints endpoints = new Endpoints(watch, link,
                servesClients ? new RequestSessions(SystemNanoClock.INSTANCE, 2 * context.imageLivenessTimeoutNs()) : null);
            context.sendChannelEndpointSupplier(endpoints::sending).receiveChannelEndpointSupplier(endpoints::receiving);
        }
    }

    private SendChannelEndpoint sending(final UdpChannel channel, final AtomicCounter status, final MediaDriver.Context context)
    {
        if (null != link && channel.isChannelSendTimestampEnabled())
        {
            throw new InvalidChannelException("a media driver with a secret cannot write timestamps into what it has sealed: " +
                "remove " + CommonContext.CHANNEL_SEND_TIMESTAMP_OFFSET_PARAM_NAME + " from " + channel.originalUriString());
        }

        return new Sending(channel, status, context);
    }

    private ReceiveChannelEndpoint receiving(
        final UdpChannel channel,
        final DataPacketDispatcher dispatcher,
        final AtomicCounter status,
        final MediaDriver.Context context)
    {
        return new Receiving(channel, dispatcher, status, context);
    }

    /** Sends data, setups and heartbeats; hears status messages and NAKs. */
    private final class Sending extends SendChannelEndpoint
    {
        private final Opener.Socket socket = null == link ? null : sendersOpener.newSocket();
        private final RoleGate.Publications publications = null == link ? null : gate.new Publications();
        private boolean isMtuReported;
        private InetSocketAddress lastSource;
        private long emptyInBurst = WatchedSockets.NO_BURST;

        Sending(final UdpChannel channel, final AtomicCounter status, final MediaDriver.Context context)
        {
            super(channel, status, context);
        }

        @Override
        public void openDatagramChannel(final AtomicCounter statusIndicator)
        {
            super.openDatagramChannel(statusIndicator);
            watch.onOpened(receiveDatagramChannel());
        }

        /** Also to each destination of a publication with several. */
        @Override
        public int send(final ByteBuffer frame)
        {
            return null == link ? super.send(frame) : sendSealed(frame, null);
        }

        @Override
        public int send(final ByteBuffer frame, final InetSocketAddress address)
        {
            return null == link ? super.send(frame, address) : sendSealed(frame, address);
        }

        /** Answers the frame's length: for any other the driver sends it again. */
        private int sendSealed(final ByteBuffer frame, final InetSocketAddress address)
        {
            final int length = frame.remaining();
            if (length > Datagram.MTU_MAX)
            {
                reportMtu();

                return 0;
            }

            final ByteBuffer datagram = publications.seal(frame, sendersSealer);
            if (null == datagram)
            {
                return length; // For Aeron it is lost on the way.
            }

            final int datagramLength = datagram.remaining();

            return datagramLength == (null == address ? super.send(datagram) : super.send(datagram, address)) ? length : 0;
        }

        private void reportMtu()
        {
            if (!isMtuReported)
            {
                isMtuReported = true;
                errorHandler.onError(new AeronException("a stream to " + originalUriString() + " stands still, for its " +
                    "datagrams are too long to be sealed: give it an mtu of " + Datagram.MTU_MAX + " at most"));
            }
        }

        @Override
        public InetSocketAddress receive(final ByteBuffer buffer)
        {
            final long burst = watch.burst();
            lastSource = WatchedSockets.NO_BURST != burst && emptyInBurst == burst ? null : super.receive(buffer);
            if (null == lastSource)
            {
                emptyInBurst = burst;
            }

            return lastSource;
        }

        @Override
        public boolean isValidFrame(final UnsafeBuffer buffer, final int length)
        {
            final int frameLength = null == link ? length : socket.open(buffer, length, lastSource);

            return Opener.REFUSED != frameLength &&
                (null == link || publications.admitsFeedback(socket.secret(), buffer, frameLength)) &&
                super.isValidFrame(buffer, frameLength);
        }

        @Override
        public void unregisterForSend(final NetworkPublication publication)
        {
            super.unregisterForSend(publication);
            if (null != link)
            {
                publications.onRemoved(publication.sessionId(), publication.streamId());
            }
        }

        @Override
        public void close()
        {
            super.close();
            watch.onClosed();
        }
    }

    /** The reverse. */
    private final class Receiving extends ReceiveChannelEndpoint
    {
        private final Opener.Socket socket = null == link ? null : receiversOpener.newSocket();
        /** Of what was last found valid: the poller goes on with the datagram's. */
        private int frameLength;
        private final UnsafeBuffer received = new UnsafeBuffer(0, 0);
        private boolean isDecrypted;

        Receiving(
            final UdpChannel channel,
            final DataPacketDispatcher dispatcher,
            final AtomicCounter status,
            final MediaDriver.Context context)
        {
            super(channel, dispatcher, status, context);
        }

        @Override
        public void openDatagramChannel(final AtomicCounter statusIndicator)
        {
            super.openDatagramChannel(statusIndicator);
            watch.onOpened(receiveDatagramChannel());
        }

        /** Skips datagrams that are not authentic, so that each costs a system call rather than a duty cycle of the driver. */
        @Override
        public InetSocketAddress receive(final ByteBuffer buffer)
        {
            InetSocketAddress source = super.receive(buffer);
            for (int skipped = 0; null != link && null != source; skipped++)
            {
                received.wrap(buffer);
                frameLength = open(received, buffer.position(), source);
                if (Opener.REFUSED != frameLength || SKIPPED_MAX == skipped)
                {
                    isDecrypted = true;
                    break;
                }

                watch.onRefused();
                source = super.receive(buffer);
            }

            return source;
        }

        private int open(final UnsafeBuffer buffer, final int length, final InetSocketAddress source)
        {
            final int opened = socket.open(buffer, length, source);

            return Opener.REFUSED != opened && gate.admits(socket.secret(), buffer, opened) ? opened : Opener.REFUSED;
        }

        /** The destinations of a subscription have their own sockets, whose datagrams bypass {@link #receive}. */
        @Override
        public boolean isValidFrame(final UnsafeBuffer buffer, final int length)
        {
            if (!isDecrypted)
            {
                frameLength = null == link ? length : open(buffer, length, null);
            }

            isDecrypted = false;
            final boolean isValid = Opener.REFUSED != frameLength && super.isValidFrame(buffer, frameLength);
            if (!isValid)
            {
                watch.onRefused();
            }

            return isValid;
        }

        @Override
        public int onDataPacket(
            final DataHeaderFlyweight header,
            final UnsafeBuffer buffer,
            final int length,
            final InetSocketAddress source,
            final int transportIndex)
        {
            if (!DataHeaderFlyweight.isHeartbeat(buffer, frameLength)) // Padding is as short, but readers must pass it.
            {
                watch.onData(header.sessionId(), header.streamId(), frameLength);
            }

            return super.onDataPacket(header, buffer, frameLength, source, transportIndex);
        }

        @Override
        protected void send(final ByteBuffer frame, final int length, final ImageConnection[] connections)
        {
            final ByteBuffer datagram = null == link ? frame : gate.sealFeedback(frame, receiversSealer);
            if (null != datagram)
            {
                super.send(datagram, datagram.remaining(), connections);
            }
        }

        @Override
        protected void send(final ByteBuffer frame, final int length, final int transportIndex, final InetSocketAddress address)
        {
            final ByteBuffer datagram = null == link ? frame : gate.sealFeedback(frame, receiversSealer);
            if (null != datagram)
            {
                super.send(datagram, datagram.remaining(), transportIndex, address);
            }
        }

        @Override
        public void close()
        {
            super.close();
            watch.onClosed();
        }
    }
}
