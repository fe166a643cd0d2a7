package io.belay.driver;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.function.Function;

import io.aeron.driver.FlowControl;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.UdpChannel;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.ErrorFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.belay.transport.internal.QuickSetup;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.CountersManager;

/**
 * The sender's side of {@link LossRecovery}, for one publication. It wraps the publication's flow control without changing it,
 * because Aeron calls that in each duty cycle in which the publication has sent nothing. Aeron's conductor initializes and closes
 * it, and the sender calls all other methods.
 * <p>
 * Aeron offers one datagram at a time. While the term buffer holds more, they are collected in a {@link DatagramBatch}, and
 * reported to Aeron as sent. A datagram never waits for one that has not been published yet.
 */
final class PublicationControl implements FlowControl
{
    private static final int SHORT_DATAGRAM_BYTES = 1024;
    private static final long RECEIVER_TIMEOUT_NS = 500_000_000;

    private final FlowControl flowControl;
    private final ProbeFrames frames;
    private final DriverSocketListener listener;
    private final Runnable onClose;
    private final TailLossProbe probe = new TailLossProbe();
    private final DatagramBatch batch = new DatagramBatch();
    private final BatchLossDetector batchLoss = new BatchLossDetector();
    private final Function<InetSocketAddress, BaseRtt> baseRtts;
    private BytesInFlight flight = new BytesInFlight(new BaseRtt());
    private LossRecovery.SendingSocket socket;

    /** Null unless the channel has {@link QuickSetup#PARAMETER}. */
    private SetupRepeater setupRepeater;
    private NanoClock clock;
    private AtomicCounter shortSends;
    private int sessionId;
    private int streamId;
    private int initialTermId;
    private int termBits;
    private long sentPosition;
    private long retransmittedPosition;
    private boolean isRequestDue;
    private boolean isBlocked;
    private boolean isIdle;
    private boolean hasNakScheduler;
    /** Such a stream has no single path to adapt to. It gets only tail loss probes, and Aeron's flow control sets its pace. */
    private boolean hasSeveralReceivers;
    private boolean isMultiDestination;
    private long receiverId;
    private long receiverChangeNs;
    private long statusNs;

    PublicationControl(
        final FlowControl flowControl,
        final Function<InetSocketAddress, BaseRtt> baseRtts,
        final ProbeFrames frames,
        final DriverSocketListener listener,
        final Runnable onClose)
    {
        this.baseRtts = baseRtts;
        this.flowControl = flowControl;
        this.frames = frames;
        this.listener = listener;
        this.onClose = onClose;
    }

    @Override
    public void initialize(
        final MediaDriver.Context context,
        final CountersManager counters,
        final UdpChannel channel,
        final int streamId,
        final int sessionId,
        final long registrationId,
        final int initialTermId,
        final int termLength)
    {
        flowControl.initialize(context, counters, channel, streamId, sessionId, registrationId, initialTermId, termLength);
        this.sessionId = sessionId;
        this.streamId = streamId;
        this.initialTermId = initialTermId;
        isMultiDestination = channel.isMultiDestination();
        setupRepeater = channel.channelUri().containsKey(QuickSetup.PARAMETER) ? new SetupRepeater() : null;
        termBits = LogBufferDescriptor.positionBitsToShift(termLength);
        clock = context.senderCachedNanoClock();
        shortSends = context.systemCounters().get(SystemCounterDescriptor.SHORT_SENDS);
    }

    void attach(final LossRecovery.SendingSocket value)
    {
        socket = value;
    }

    /** Sends a datagram with data, unless the congestion window is full. Returns the number of bytes sent. */
    int send(final DataHeaderFlyweight header, final ByteBuffer datagram)
    {
        final long nowNs = clock.nanoTime();
        final int length = datagram.remaining();
        final long position = positionOf(header.termId(), header.termOffset());
        final boolean isRetransmission = position < sentPosition;
        if (!hasSeveralReceivers && !flight.admits(isRetransmission, nowNs))
        {
            isBlocked = true;
            shortSends.decrement(); // Aeron is about to count a short send, which would suggest that the socket's buffer is full.

            return 0;
        }

        // A repeated retransmission is sent on its own, in case the interface drops batches.
        final boolean mayCollect = position >= retransmittedPosition && socket.segments(length);
        if (!batch.isEmpty() && !(mayCollect && batch.accepts(datagram, position)) && !flush())
        {
            return 0;
        }

        final boolean hasSuccessor = mayCollect && hasSuccessor(datagram);
        if (hasSuccessor || !batch.isEmpty())
        {
            batch.add(datagram, position);
        }
        else if (length != socket.transmit(datagram))
        {
            return 0;
        }

        onSent(position, length, isRetransmission, nowNs);
        if (!hasSuccessor || batch.isFull() || (isRequestDue && !flight.isLinkFast()))
        {
            flush();
        }
        else
        {
            socket.offload().setCollecting(true);
        }

        return length;
    }

    /** Returns whether a frame follows a datagram in its term buffer. If that cannot be sent yet, {@link #onIdle} flushes. */
    private static boolean hasSuccessor(final ByteBuffer datagram)
    {
        final int end = datagram.limit();
        final boolean hasSuccessor = end < datagram.capacity() && 0 != datagram.limit(datagram.capacity()).getInt(end);
        datagram.limit(end);

        return hasSuccessor;
    }

    private void onSent(final long position, final int length, final boolean isRetransmission, final long nowNs)
    {
        // Single short messages on a link without loss are not counted, so that no RTT request delays them.
        final boolean isCounted = !isIdle || length > SHORT_DATAGRAM_BYTES || probe.hasRecentLoss();
        isRequestDue |= isCounted && !hasSeveralReceivers && flight.onSent(position, length, isRetransmission, nowNs);
        if (isRetransmission)
        {
            retransmittedPosition = Math.max(retransmittedPosition, position + length);
        }
        else
        {
            isIdle = false;
            sentPosition = position + length;
            probe.onData(nowNs);
        }
    }

    /** Sends the collected datagrams, and then the RTT request that is due. Returns false if the socket has not taken all. */
    boolean flush()
    {
        if (!batch.isEmpty())
        {
            socket.offload().setCollecting(false);
            if (batch.count() >= SegmentingSocket.COUNT_MIN)
            {
                final int singleLength = isMultiDestination ? batch.segmentLength() : 0;
                batchLoss.onSent(batch.position() + singleLength, batch.length() - singleLength);
            }

            if (!batch.flush(socket))
            {
                listener.onTimerPending();

                return false;
            }
        }

        if (isRequestDue)
        {
            isRequestDue = false;
            requestRtt(clock.nanoTime());
        }

        return true;
    }

    private long positionOf(final int termId, final int termOffset)
    {
        return LogBufferDescriptor.computePosition(termId, termOffset, termBits, initialTermId);
    }

    @Override
    public long onIdle(final long nowNs, final long senderLimit, final long senderPosition, final boolean isEos)
    {
        if (senderPosition - batch.position() > 1L << termBits)
        {
            batch.clear(); // Without a receiver, Aeron lets spies advance the stream, and reuses the term buffer.
        }

        final boolean isFlushed = flush();
        if (isFlushed && isBlocked && flight.pollRetry(nowNs))
        {
            requestRtt(nowNs);
        }
        else if (isFlushed && !isBlocked && probe.poll(nowNs))
        {
            socket.transmit(frames.heartbeat(sessionId, streamId,
                LogBufferDescriptor.computeTermIdFromPosition(senderPosition, termBits, initialTermId),
                (int)senderPosition & ((1 << termBits) - 1)));
        }

        if (isBlocked || probe.isPending())
        {
            listener.onTimerPending();
        }

        if (null != setupRepeater && !isEos)
        {
            repeatSetup(senderPosition, nowNs);
        }

        flight.onIdle();
        isIdle = !isBlocked;
        isBlocked = false;

        return flowControl.onIdle(nowNs, senderLimit, senderPosition, isEos);
    }

    /** Called for every setup frame, whereas Aeron calls {@link #onSetup} only for those that a receiver has asked for. */
    void onSendingSetup(final SetupFlyweight setup)
    {
        if (null != setupRepeater)
        {
            setupRepeater.onSetup(setup, positionOf(setup.activeTermId(), setup.termOffset()), clock.nanoTime());
        }
    }

    private void repeatSetup(final long senderPosition, final long nowNs)
    {
        final ByteBuffer frame = setupRepeater.poll(senderPosition, nowNs);
        if (null != frame)
        {
            socket.transmit(frame);
        }
    }

    private void requestRtt(final long nowNs)
    {
        socket.transmit(frames.rttRequest(sessionId, streamId, flight.nextRequest(nowNs)));
    }

    void onRttMeasurement(final RttMeasurementFlyweight frame)
    {
        if (0 == (frame.flags() & RttMeasurementFlyweight.REPLY_FLAG))
        {
            flight.onReply(frame.echoTimestampNs(), clock.nanoTime());
        }
        else
        {
            hasNakScheduler |= ImageControl.RECEPTION_DELTA_MARK == frame.receptionDelta();
        }
    }

    /**
     * Records a NAK, and returns for how long repetitions of it must be ignored. A {@link NakScheduler} repeats a NAK only if
     * that is necessary, whereas Aeron's own receiver repeats it every 100 microseconds.
     */
    long onNak(final NakFlyweight nak, final long lingerNsMin)
    {
        probe.onLoss(clock.nanoTime());
        if (batchLoss.onNak(positionOf(nak.termId(), nak.termOffset()), nak.length()))
        {
            socket.suspend(0);
        }

        return hasNakScheduler && !hasSeveralReceivers ? 0 : Math.max(lingerNsMin, flight.rttNs() + flight.rttNs() / 4);
    }

    @Override
    public long onStatusMessage(
        final StatusMessageFlyweight message,
        final InetSocketAddress receiver,
        final long senderLimit,
        final int initialTermId,
        final int positionBitsToShift,
        final long nowNs)
    {
        if (null != setupRepeater)
        {
            setupRepeater.onStatusMessage();
        }

        if (receiverId != message.receiverId())
        {
            hasSeveralReceivers = isMultiDestination && 0 != receiverId && nowNs - statusNs < RECEIVER_TIMEOUT_NS;
            flight = hasSeveralReceivers ? flight : new BytesInFlight(baseRtts.apply(receiver));
            receiverId = message.receiverId();
            receiverChangeNs = nowNs;
        }

        batchLoss.onConsumed(positionOf(message.consumptionTermId(), message.consumptionTermOffset()));
        statusNs = nowNs;
        hasSeveralReceivers &= nowNs - receiverChangeNs < RECEIVER_TIMEOUT_NS;

        return flowControl.onStatusMessage(message, receiver, senderLimit, initialTermId, positionBitsToShift, nowNs);
    }

    @Override
    public void onTriggerSendSetup(final StatusMessageFlyweight message, final InetSocketAddress receiver, final long nowNs)
    {
        hasNakScheduler = false; // The receiver has restarted, possibly as another release.
        flowControl.onTriggerSendSetup(message, receiver, nowNs);
    }

    @Override
    public long onSetup(
        final SetupFlyweight setup, final long senderLimit, final long senderPosition, final int positionBits, final long nowNs)
    {
        return flowControl.onSetup(setup, senderLimit, senderPosition, positionBits, nowNs);
    }

    @Override
    public void onError(final ErrorFlyweight error, final InetSocketAddress receiver, final long nowNs)
    {
        flowControl.onError(error, receiver, nowNs);
    }

    @Override
    public boolean hasRequiredReceivers()
    {
        return flowControl.hasRequiredReceivers();
    }

    @Override
    public int maxRetransmissionLength(final int termOffset, final int resendLength, final int termLength, final int mtuLength)
    {
        return flowControl.maxRetransmissionLength(termOffset, resendLength, termLength, mtuLength);
    }

    @Override
    public void close()
    {
        onClose.run();
        flowControl.close();
    }
}
