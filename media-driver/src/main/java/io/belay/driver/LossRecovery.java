package io.belay.driver;

import java.lang.ref.WeakReference;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.aeron.CommonContext;
import io.aeron.driver.Configuration;
import io.aeron.driver.CongestionControl;
import io.aeron.driver.CongestionControlSupplier;
import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.FlowControl;
import io.aeron.driver.FlowControlSupplier;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.StaticDelayGenerator;
import io.aeron.driver.media.ImageConnection;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import static java.util.Objects.requireNonNullElseGet;
import static org.agrona.collections.Hashing.compoundKey;

/**
 * Adds fast loss recovery and congestion control to the unicast streams of one driver. Each publication gets a
 * {@link PublicationControl} and each image an {@link ImageControl}, which the endpoint classes here connect to their sockets.
 * Only Aeron's own frames are sent, so the peer may be any Aeron driver.
 */
final class LossRecovery
{
    /** Aeron's loss detector remains as a fallback, which requests a gap that has been open for this long. */
    private static final long FALLBACK_NAK_DELAY_NS = 100_000_000;

    private final DriverSocketListener listener;
    private final ProbeFrames frames = new ProbeFrames();
    /** Used by the sender. An entry lasts as long as a publication to its address. */
    private final Map<InetSocketAddress, WeakReference<BaseRtt>> baseRtts = new HashMap<>();
    /** These two pass the controls from the conductor, which creates them, to the sender and the receiver. */
    private final Map<Long, PublicationControl> publicationsById = new ConcurrentHashMap<>();
    private final Queue<ImageControl> newImages = new ConcurrentLinkedQueue<>();
    /** Applies to the NAK that the sender is handling. Aeron has only one generator of linger times for all publications. */
    private long lingerNs;

    /** Installs the controls before the driver starts. Aeron's NAK delay and linger time are kept if they were changed. */
    LossRecovery(final MediaDriver.Context context, final DriverSocketListener listener)
    {
        this.listener = listener;
        context.unicastFlowControlSupplier(wrapFlowControl(
            requireNonNullElseGet(context.unicastFlowControlSupplier(), Configuration::unicastFlowControlSupplier)));
        context.multicastFlowControlSupplier(wrapFlowControl(
            requireNonNullElseGet(context.multicastFlowControlSupplier(), Configuration::multicastFlowControlSupplier)));
        if (Configuration.NAK_UNICAST_DELAY_DEFAULT_NS == context.nakUnicastDelayNs())
        {
            context.unicastFeedbackDelayGenerator(new StaticDelayGenerator(FALLBACK_NAK_DELAY_NS));
            context.congestControlSupplier(wrapCongestionControl(
                requireNonNullElseGet(context.congestionControlSupplier(), Configuration::congestionControlSupplier)));
        }

        if (Configuration.RETRANSMIT_UNICAST_LINGER_DEFAULT_NS == context.retransmitUnicastLingerNs())
        {
            context.retransmitUnicastLingerGenerator(() -> lingerNs);
        }
    }

    private FlowControlSupplier wrapFlowControl(final FlowControlSupplier supplier)
    {
        return (channel, streamId, id) ->
        {
            final FlowControl flowControl = supplier.newInstance(channel, streamId, id);
            if (channel.isMulticast() || channel.isResponseControlMode())
            {
                return flowControl;
            }

            final PublicationControl control =
                new PublicationControl(flowControl, this::baseRttOf, frames, listener, () -> publicationsById.remove(id));
            publicationsById.put(id, control);

            return control;
        };
    }

    private BaseRtt baseRttOf(final InetSocketAddress peer)
    {
        final BaseRtt created = new BaseRtt();
        baseRtts.values().removeIf((each) -> each.refersTo(null));
        final BaseRtt shared = baseRtts.computeIfAbsent(peer, (unknown) -> new WeakReference<>(created)).get();

        return null == shared ? created : shared;
    }

    private CongestionControlSupplier wrapCongestionControl(final CongestionControlSupplier supplier)
    {
        return (id, channel, streamId, sessionId, termLength, mtuLength, controlAddress, sender, clock, context, counters) ->
        {
            final CongestionControl congestionControl = supplier.newInstance(
                id, channel, streamId, sessionId, termLength, mtuLength, controlAddress, sender, clock, context, counters);
            if (controlAddress.getAddress().isMulticastAddress() || null != channel.nakDelayNs() ||
                "false".equals(channel.channelUri().get(CommonContext.RELIABLE_STREAM_PARAM_NAME)))
            {
                return congestionControl;
            }

            final ImageControl control = new ImageControl(
                congestionControl, new ImageControl.Source(channel, sessionId, streamId, termLength, mtuLength), listener,
                context.systemCounters().get(SystemCounterDescriptor.NAK_MESSAGES_SENT));
            newImages.add(control);

            return control;
        };
    }

    /** Passes the frames of a sending socket to the controls of its publications. */
    static class SendingSocket extends SegmentingSocket
    {
        private final LossRecovery recovery;
        private final Long2ObjectHashMap<PublicationControl> controls = new Long2ObjectHashMap<>();
        private final DataHeaderFlyweight header = new DataHeaderFlyweight();
        private final SetupFlyweight setup = new SetupFlyweight();

        SendingSocket(
            final LossRecovery recovery,
            final UdpOffload offload,
            final UdpChannel channel,
            final AtomicCounter status,
            final MediaDriver.Context context)
        {
            super(offload, channel, status, context);
            this.recovery = recovery;
        }

        @Override
        public void registerForSend(final NetworkPublication publication)
        {
            super.registerForSend(publication);
            final PublicationControl control = recovery.publicationsById.remove(publication.subscribableRegistrationId());
            if (null != control)
            {
                control.attach(this);
                controls.put(compoundKey(publication.sessionId(), publication.streamId()), control);
            }
        }

        @Override
        public void unregisterForSend(final NetworkPublication publication)
        {
            super.unregisterForSend(publication);
            offload().setCollecting(false);
            controls.remove(compoundKey(publication.sessionId(), publication.streamId()));
        }

        @Override
        public final int send(final ByteBuffer frame)
        {
            header.wrap(frame, frame.position(), frame.remaining());
            if (HeaderFlyweight.HDR_TYPE_SETUP == header.headerType())
            {
                onSendingSetup();
            }

            final boolean isData = HeaderFlyweight.HDR_TYPE_PAD == header.headerType() ||
                (HeaderFlyweight.HDR_TYPE_DATA == header.headerType() && 0 != header.frameLength());
            final PublicationControl control = isData ? controls.get(compoundKey(header.sessionId(), header.streamId())) : null;

            return null == control ? transmit(frame) : control.send(header, frame);
        }

        private void onSendingSetup()
        {
            setup.wrap(header);
            final PublicationControl control = controls.get(compoundKey(setup.sessionId(), setup.streamId()));
            if (null != control)
            {
                control.onSendingSetup(setup);
            }
        }

        @Override
        public void onNakMessage(
            final NakFlyweight nak, final UnsafeBuffer buffer, final int length, final InetSocketAddress source)
        {
            final PublicationControl control = controls.get(compoundKey(nak.sessionId(), nak.streamId()));
            final long defaultNs = context.retransmitUnicastLingerNs();
            recovery.lingerNs = null == control ? defaultNs : control.onNak(nak, defaultNs);
            super.onNakMessage(nak, buffer, length, source);
            if (null != control)
            {
                control.flush();
            }
        }

        @Override
        public void onRttMeasurement(
            final RttMeasurementFlyweight frame, final UnsafeBuffer buffer, final int length, final InetSocketAddress source)
        {
            final PublicationControl control = controls.get(compoundKey(frame.sessionId(), frame.streamId()));
            if (null != control)
            {
                control.onRttMeasurement(frame);
            }

            super.onRttMeasurement(frame, buffer, length, source);
        }
    }

    /** Passes the frames of a receiving socket to the controls of its images. */
    static class ReceivingSocket extends ReceiveChannelEndpoint
    {
        private final Queue<ImageControl> newImages;
        private final Long2ObjectHashMap<ImageControl> controls = new Long2ObjectHashMap<>();

        ReceivingSocket(
            final LossRecovery recovery,
            final UdpChannel channel,
            final DataPacketDispatcher dispatcher,
            final AtomicCounter status,
            final MediaDriver.Context context)
        {
            super(channel, dispatcher, status, context);
            newImages = recovery.newImages;
        }

        /** Returns whether it is certain that nothing at or after the position of a frame has arrived yet. */
        final boolean isNew(final DataHeaderFlyweight header)
        {
            final ImageControl control = controls.get(compoundKey(header.sessionId(), header.streamId()));

            return null != control && control.isNew(header);
        }

        @Override
        public int onDataPacket(
            final DataHeaderFlyweight header,
            final UnsafeBuffer buffer,
            final int length,
            final InetSocketAddress source,
            final int transportIndex)
        {
            final int acceptedLength = super.onDataPacket(header, buffer, length, source, transportIndex);
            final ImageControl control = controls.get(compoundKey(header.sessionId(), header.streamId()));
            if (null != control && acceptedLength > 0)
            {
                control.onData(header, buffer, length, context.receiverCachedNanoClock().nanoTime());
            }

            return acceptedLength;
        }

        @Override
        public void sendStatusMessage(
            final ImageConnection[] to,
            final int sessionId,
            final int streamId,
            final int termId,
            final int termOffset,
            final int windowLength,
            final short flags)
        {
            super.sendStatusMessage(to, sessionId, streamId, termId, termOffset, windowLength, flags);
            if (0 == flags && !newImages.isEmpty())
            {
                attach(sessionId, streamId, termId, termOffset);
            }

            final ImageControl control = controls.get(compoundKey(sessionId, streamId));
            if (null != control && 0 == flags)
            {
                control.onStatusMessage(to, termId, termOffset, windowLength, context.receiverCachedNanoClock().nanoTime());
            }
            else if (null != control)
            {
                control.onEnd();
            }
        }

        @Override
        public void sendNakMessage(
            final ImageConnection[] to, final int session, final int stream, final int termId, final int offset, final int length)
        {
            final ImageControl control = controls.get(compoundKey(session, stream));
            if (null == control || !control.suppressNak(termId, offset, context.receiverCachedNanoClock().nanoTime()))
            {
                transmitNak(to, session, stream, termId, offset, length);
            }
        }

        final void transmitNak(
            final ImageConnection[] to, final int session, final int stream, final int termId, final int offset, final int length)
        {
            super.sendNakMessage(to, session, stream, termId, offset, length);
        }

        private void attach(final int sessionId, final int streamId, final int termId, final int termOffset)
        {
            newImages.removeIf(ImageControl::isClosed);
            controls.values().removeIf(ImageControl::isClosed);
            newImages.stream().filter((each) -> each.belongsTo(this, sessionId, streamId)).findFirst().ifPresent((control) ->
            {
                newImages.remove(control);
                control.attach(this, termId, termOffset);
                final ImageControl previous = controls.put(compoundKey(sessionId, streamId), control);
                if (null != previous)
                {
                    previous.onEnd();
                }
            });
        }
    }
}
