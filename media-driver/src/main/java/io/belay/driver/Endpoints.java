package io.belay.driver;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;

import io.aeron.CommonContext;
import io.aeron.driver.Configuration;
import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.exceptions.InvalidChannelException;
import io.aeron.driver.media.ImageConnection;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.exceptions.AeronException;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.belay.driver.seal.Datagram;
import io.belay.driver.seal.DatagramDecryptor;
import io.belay.driver.seal.DatagramEncryptor;
import io.belay.transport.internal.SenderNames;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Supplies a driver's UDP channel endpoints. They encrypt and decrypt each datagram, and report socket events so that sleeping
 * threads can be woken. One class does both, because a driver accepts only one endpoint supplier. Spies and IPC streams do not
 * pass through the endpoints. {@link LossRecovery} works on the plaintext.
 * <p>
 * Aeron's sender runs the send endpoints and its receiver runs the receive endpoints, possibly on different threads. Each side
 * therefore has its own {@link DatagramEncryptor} and {@link DatagramDecryptor}.
 */
final class Endpoints
{
    private final DriverSocketListener socketListener;
    private final Link link;
    private final LossRecovery recovery;
    private final UdpOffload offload;
    private final DatagramReader reader = new DatagramReader();
    private final FeedbackReader feedbackReader = new FeedbackReader();
    private final ByteBuffer encryptedBatch;
    private final RoleGate gate;
    private final DatagramEncryptor senderEncryptor;
    private final DatagramDecryptor senderDecryptor;
    private final DatagramEncryptor receiverEncryptor;
    private final DatagramDecryptor receiverDecryptor;

    private Endpoints(
        final MediaDriver.Context context,
        final DriverSocketListener socketListener,
        final Link link,
        final RequestSessions sessions,
        final UdpOffload offload)
    {
        this.socketListener = null == socketListener ? DriverSocketListener.NONE : socketListener;
        this.link = link;
        this.offload = offload;
        encryptedBatch = null == link || !offload.isEnabled() ? null : ByteBuffer.allocateDirect(Datagram.LENGTH_MAX);
        recovery = new LossRecovery(context, this.socketListener);
        gate = null == link ? null : new RoleGate(link::keyring, sessions, link::onForbidden);
        senderEncryptor = null == link ? null : link.newEncryptor();
        senderDecryptor = null == link ? null : link.newDecryptor();
        receiverEncryptor = null == link ? null : link.newEncryptor();
        receiverDecryptor = null == link ? null : link.newDecryptor();
    }

    /**
     * Installs the endpoint suppliers before the driver starts. If there is neither a listener nor a link, the driver keeps
     * the suppliers that its configuration names, if any.
     *
     * @param socketListener         the listener for socket events, or null if no thread sleeps.
     * @param link          the secrets, or null if there is no secret file.
     * @param servesClients false for the driver of a coordinator.
     */
    static void install(
        final MediaDriver.Context context, final DriverSocketListener socketListener, final Link link,
        final boolean servesClients, final UdpOffload offload)
    {
        final boolean hasOwnSupplier = null != System.getProperty(Configuration.SEND_CHANNEL_ENDPOINT_SUPPLIER_PROP_NAME) ||
            null != System.getProperty(Configuration.RECEIVE_CHANNEL_ENDPOINT_SUPPLIER_PROP_NAME);
        if (null != socketListener || null != link || !hasOwnSupplier)
        {
            final Endpoints endpoints = new Endpoints(context, socketListener, link,
                !servesClients ? null : new RequestSessions(
                    SystemNanoClock.INSTANCE, 2 * context.imageLivenessTimeoutNs(), Path.of(context.aeronDirectoryName())),
                offload);
            context.sendChannelEndpointSupplier(endpoints::newSendEndpoint)
                .receiveChannelEndpointSupplier(endpoints::newReceiveEndpoint);
        }
    }

    private SendChannelEndpoint newSendEndpoint(final UdpChannel channel, final AtomicCounter status,
        final MediaDriver.Context context)
    {
        if (null != link && channel.isChannelSendTimestampEnabled())
        {
            throw new InvalidChannelException("a media driver with a secret cannot write send timestamps into encrypted " +
                "datagrams: remove " + CommonContext.CHANNEL_SEND_TIMESTAMP_OFFSET_PARAM_NAME + " from " +
                channel.originalUriString());
        }

        return new SendEndpoint(channel, status, context);
    }

    private ReceiveChannelEndpoint newReceiveEndpoint(
        final UdpChannel channel,
        final DataPacketDispatcher dispatcher,
        final AtomicCounter status,
        final MediaDriver.Context context)
    {
        return new ReceiveEndpoint(channel, dispatcher, status, context);
    }

    /** Sends data, setup and heartbeat frames. Receives status messages and NAKs. */
    private final class SendEndpoint extends LossRecovery.SendingSocket implements FeedbackReader.Socket
    {
        private final DatagramDecryptor.Socket socket = null == link ? null : senderDecryptor.newSocket();
        private final RoleGate.Publications publications = null == link ? null : gate.new Publications();
        private final SocketBacklog backlog = new SocketBacklog();
        /** Null before the first status message, which is the only way to obtain it. */
        private DriverConductorProxy conductor;
        private boolean isDispatched;
        private boolean isMtuReported;
        private InetSocketAddress lastSource;
        private long emptyInBurst = DriverSocketListener.NO_BURST;

        SendEndpoint(final UdpChannel channel, final AtomicCounter status, final MediaDriver.Context context)
        {
            super(recovery, offload, channel, status, context);
        }

        @Override
        public void openDatagramChannel(final AtomicCounter statusIndicator)
        {
            super.openDatagramChannel(statusIndicator);
            socketListener.onOpened(receiveDatagramChannel());
        }

        /** Also called for each destination of a multi-destination publication. */
        @Override
        int transmit(final ByteBuffer frame)
        {
            return null == link ? super.transmit(frame) : sendEncrypted(frame, null);
        }

        @Override
        public int send(final ByteBuffer frame, final InetSocketAddress address)
        {
            return null == link ? super.send(frame, address) : sendEncrypted(frame, address);
        }

        /** Encrypts and sends a frame. Returns the plaintext length on success, because Aeron retries on any other result. */
        private int sendEncrypted(final ByteBuffer frame, final InetSocketAddress address)
        {
            final int length = frame.remaining();
            if (length > Datagram.MTU_MAX)
            {
                reportMtu();

                return 0;
            }

            final ByteBuffer datagram = publications.encrypt(frame, senderEncryptor);
            if (null == datagram)
            {
                return length; // Aeron treats the dropped frame as packet loss.
            }

            final int datagramLength = datagram.remaining();

            return datagramLength == (null == address ? super.transmit(datagram) : super.send(datagram, address)) ? length : 0;
        }

        @Override
        ByteBuffer encode(final ByteBuffer datagrams, final int segmentLength)
        {
            if (null == link)
            {
                return datagrams;
            }

            final int start = datagrams.position();
            final int end = datagrams.limit();
            int overhead = 0;
            encryptedBatch.clear();
            for (int offset = start; offset < end; offset += segmentLength)
            {
                final int length = Math.min(segmentLength, end - offset);
                final ByteBuffer datagram =
                    publications.encrypt(datagrams.limit(offset + length).position(offset), senderEncryptor);
                if (null == datagram || (offset > start && datagram.remaining() != length + overhead))
                {
                    return null; // The secret was revoked, or encryption has just been switched on or off.
                }

                overhead = datagram.remaining() - length;
                encryptedBatch.put(datagram);
            }

            return encryptedBatch.flip();
        }

        private void reportMtu()
        {
            if (!isMtuReported)
            {
                isMtuReported = true;
                errorHandler.onError(new AeronException("a stream to " + originalUriString() + " is stalled because its " +
                    "datagrams are too long to be encrypted: set its mtu to at most " + Datagram.MTU_MAX));
            }
        }

        /** Dispatches a backlog itself, and then leaves only its size in the buffer, for Aeron's work count. */
        @Override
        public InetSocketAddress receive(final ByteBuffer buffer)
        {
            if (null == conductor || !backlog.isSuspected())
            {
                final InetSocketAddress source = read(buffer);
                backlog.onPoll(null == source ? 0 : 1);

                return source;
            }

            final int count = feedbackReader.drain(this, conductor);
            backlog.onPoll(count);
            buffer.clear().position(count);
            isDispatched = count > 0;

            return isDispatched ? lastSource : null;
        }

        @Override
        public void onStatusMessage(
            final StatusMessageFlyweight message,
            final UnsafeBuffer buffer,
            final int length,
            final InetSocketAddress source,
            final DriverConductorProxy conductorProxy)
        {
            conductor = conductorProxy;
            super.onStatusMessage(message, buffer, length, source, conductorProxy);
        }

        @Override
        public InetSocketAddress read(final ByteBuffer buffer)
        {
            final long burst = socketListener.burst();
            final InetSocketAddress source =
                DriverSocketListener.NO_BURST != burst && emptyInBurst == burst ? null : super.receive(buffer);
            if (null == source)
            {
                emptyInBurst = burst;
            }
            else
            {
                lastSource = source;
            }

            return source;
        }

        @Override
        public boolean isValidFrame(final UnsafeBuffer buffer, final int length)
        {
            if (isDispatched)
            {
                isDispatched = false;
                return false;
            }

            final int frameLength = null == link ? length : socket.decrypt(buffer, length, lastSource);
            final boolean isValid = DatagramDecryptor.REFUSED != frameLength &&
                (null == link || publications.admitsFeedback(socket.secret(), buffer, frameLength)) &&
                super.isValidFrame(buffer, frameLength);
            if (!isValid)
            {
                socketListener.onRefused();
            }

            return isValid;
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
            socketListener.onClosed();
        }
    }

    /** Receives data, setup and heartbeat frames. Sends status messages and NAKs. */
    private final class ReceiveEndpoint extends LossRecovery.ReceivingSocket implements DatagramReader.Socket
    {
        private final DatagramDecryptor.Socket socket = null == link ? null : receiverDecryptor.newSocket();
        /** The plaintext length of the current frame. Aeron's poller keeps passing the length of the encrypted datagram. */
        private int frameLength;
        private final boolean sharesThreadWithSender;
        private final boolean enforcesMarkets =
            SenderNames.ENFORCING_ALIAS.equals(udpChannel().channelUri().get(CommonContext.ALIAS_PARAM_NAME));
        private final SocketBacklog backlog = new SocketBacklog();
        private boolean isCoalescing;
        private boolean isDispatched;
        private int skippedPolls;

        /** The length of the first encrypted datagram of the latest read, or 0. The kernel coalesces only equally long ones. */
        private int encryptedLength;

        ReceiveEndpoint(
            final UdpChannel channel,
            final DataPacketDispatcher dispatcher,
            final AtomicCounter status,
            final MediaDriver.Context context)
        {
            super(recovery, channel, dispatcher, status, context);
            sharesThreadWithSender =
                ThreadingMode.SHARED == context.threadingMode() || ThreadingMode.SHARED_NETWORK == context.threadingMode();
        }

        @Override
        public void openDatagramChannel(final AtomicCounter statusIndicator)
        {
            super.openDatagramChannel(statusIndicator);
            socketListener.onOpened(receiveDatagramChannel());
            isCoalescing = offload.isEnabled() && !isMulticast() && !udpChannel.isChannelReceiveTimestampEnabled() &&
                UdpOptions.trySet(receiveDatagramChannel(), UdpOptions.UDP_GRO, 1);
        }

        /** Dispatches the datagrams itself, and leaves only their total length in the buffer, for Aeron's work count. */
        @Override
        public InetSocketAddress receive(final ByteBuffer buffer)
        {
            // Collecting a batch takes a duty cycle per datagram, each of which would otherwise cost a system call here.
            if (sharesThreadWithSender && offload.isCollecting() && !backlog.isSuspected() &&
                ++skippedPolls < DatagramBatch.COUNT_MAX)
            {
                return null;
            }

            skippedPolls = 0;
            final int length = reader.poll(this, backlog);
            buffer.clear().position(Math.min(length, buffer.capacity()));
            if (length > buffer.capacity())
            {
                context.systemCounters().get(SystemCounterDescriptor.BYTES_RECEIVED).getAndAddRelease(length - buffer.capacity());
            }

            isDispatched = length > 0;

            return isDispatched ? reader.source() : null;
        }

        @Override
        public InetSocketAddress read(final ByteBuffer buffer)
        {
            encryptedLength = 0;

            return super.receive(buffer);
        }

        /** Aeron ignores a datagram whose first frame it already has, so frames that may be duplicates are passed one by one. */
        @Override
        public int firstLength(final DataHeaderFlyweight first, final int length)
        {
            if (isCoalescing && Datagram.isEncrypted(first, length))
            {
                encryptedLength = 0 == encryptedLength ? CoalescedDatagrams.firstLength(first, length, false) : encryptedLength;

                return Math.min(encryptedLength, length);
            }

            final boolean isRefused = null != link && !link.keyring().takesPlain();

            return isCoalescing && !isRefused ? CoalescedDatagrams.firstLength(first, length, isNew(first)) : length;
        }

        private int decrypt(final UnsafeBuffer buffer, final int length, final InetSocketAddress source)
        {
            final int plaintextLength = socket.decrypt(buffer, length, source);

            return DatagramDecryptor.REFUSED != plaintextLength &&
                gate.admits(socket.secret(), buffer, plaintextLength, enforcesMarkets) ?
                plaintextLength : DatagramDecryptor.REFUSED;
        }

        /**
         * Decrypts here if necessary, because a subscription's destinations have their own sockets and bypass {@link #receive}.
         */
        @Override
        public boolean isValidFrame(final UnsafeBuffer buffer, final int length)
        {
            final boolean isValid = !isDispatched && admits(buffer, length, null);
            isDispatched = false;

            return isValid;
        }

        @Override
        public boolean admits(final UnsafeBuffer buffer, final int length, final InetSocketAddress source)
        {
            frameLength = null == link ? length : decrypt(buffer, length, source);
            final boolean isValid = DatagramDecryptor.REFUSED != frameLength && super.isValidFrame(buffer, frameLength);
            if (!isValid)
            {
                socketListener.onRefused();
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
            if (!DataHeaderFlyweight.isHeartbeat(buffer, frameLength)) // Padding is equally short, but must wake the readers.
            {
                socketListener.onData(header.sessionId(), header.streamId(), frameLength);
            }

            return super.onDataPacket(header, buffer, frameLength, source, transportIndex);
        }

        @Override
        protected void send(final ByteBuffer frame, final int length, final ImageConnection[] connections)
        {
            final ByteBuffer datagram = null == link ? frame : gate.encryptFeedback(frame, receiverEncryptor);
            if (null != datagram)
            {
                super.send(datagram, datagram.remaining(), connections);
            }
        }

        @Override
        protected void send(final ByteBuffer frame, final int length, final int transportIndex, final InetSocketAddress address)
        {
            final ByteBuffer datagram = null == link ? frame : gate.encryptFeedback(frame, receiverEncryptor);
            if (null != datagram)
            {
                super.send(datagram, datagram.remaining(), transportIndex, address);
            }
        }

        @Override
        public void close()
        {
            super.close();
            socketListener.onClosed();
        }
    }
}
