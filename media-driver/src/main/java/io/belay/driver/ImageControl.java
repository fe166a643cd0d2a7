package io.belay.driver;

import java.net.InetSocketAddress;

import io.aeron.driver.CongestionControl;
import io.aeron.driver.media.ImageConnection;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import static io.aeron.logbuffer.FrameDescriptor.FRAME_ALIGNMENT;
import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The receiver's side of {@link LossRecovery}, for one image. It wraps the image's congestion control without changing it,
 * because Aeron's receiver calls that in each duty cycle. Only the receiver uses its state. Positions are counted from the term
 * in which the image has joined the stream.
 */
final class ImageControl implements CongestionControl, NakScheduler.Feedback
{
    /** Tells the sender that an RTT request comes from a {@link NakScheduler}. Aeron sends 0, and ignores the field there. */
    static final long RECEPTION_DELTA_MARK = 1;

    private static final int STATUS_REPEATS = 3;
    private static final long STATUS_REPEAT_NS_MIN = 2_000_000;
    /** A sleeping driver runs at least this often. */
    private static final long SLEEP_NS_MAX = 20_000_000;
    private static final long RTT_NS_MAX = 10_000_000_000L;

    /** The identity and the lengths of an image's stream. */
    record Source(UdpChannel channel, int sessionId, int streamId, int termLength, int mtuLength)
    {
    }

    private final CongestionControl congestionControl;
    private final Source source;
    private final DriverSocketListener listener;
    private final AtomicCounter naksSent;
    private LossRecovery.ReceivingSocket endpoint;
    private ImageConnection[] connections;
    private NakScheduler naks;
    private int firstTermId;
    private long statusPosition;
    private int windowLength;
    private int statusRepeatCount = STATUS_REPEATS;
    private long quietSinceNs;
    private volatile boolean isClosed;

    ImageControl(
        final CongestionControl congestionControl,
        final Source source,
        final DriverSocketListener listener,
        final AtomicCounter naksSent)
    {
        this.congestionControl = congestionControl;
        this.source = source;
        this.listener = listener;
        this.naksSent = naksSent;
    }

    /** Channels are compared by identity, because those of different sockets with a wildcard port may be equal. */
    @SuppressWarnings("ReferenceEquality")
    boolean belongsTo(final ReceiveChannelEndpoint socket, final int sessionId, final int streamId)
    {
        return source.channel() == socket.subscriptionUdpChannel() &&
            source.sessionId() == sessionId && source.streamId() == streamId;
    }

    /** Starts at the position of the image's first status message. */
    void attach(final LossRecovery.ReceivingSocket socket, final int termId, final int termOffset)
    {
        endpoint = socket;
        firstTermId = termId;
        statusPosition = termOffset;
        naks = new NakScheduler(this, termOffset);
    }

    /**
     * Records a status message. If the sender may be waiting for it, it is repeated while no data arrives, because Aeron would
     * repeat it only after 200 ms.
     */
    void onStatusMessage(final ImageConnection[] to, final int termId, final int termOffset, final int window, final long nowNs)
    {
        final long position = positionOf(termId, termOffset);
        final long previousLimit = statusPosition + windowLength;
        final long advance = position + window - previousLimit;
        if (advance > CongestionControl.threshold(window) ||
            (advance > 0 && naks.highestPosition() + source.mtuLength() > previousLimit))
        {
            statusRepeatCount = 0;
            quietSinceNs = nowNs;
        }

        final boolean isFirst = null == connections;
        connections = to;
        statusPosition = position;
        windowLength = window;
        naks.onConsumed(position);
        if (isFirst)
        {
            requestRtt(nowNs);
        }
    }

    /** Records a datagram with data or a heartbeat, unless it is malformed or beyond the range that Aeron accepts. */
    void onData(final DataHeaderFlyweight header, final UnsafeBuffer datagram, final int length, final long nowNs)
    {
        final int termOffset = header.termOffset();
        final int dataLength = DataHeaderFlyweight.isHeartbeat(datagram, length) ? 0 : length;
        final long from = positionOf(header.termId(), termOffset);
        if (0 == (termOffset | length) % FRAME_ALIGNMENT && termOffset >= 0 && termOffset <= source.termLength() - length &&
            from + dataLength <= statusPosition + source.termLength() / 2)
        {
            final long highestPosition = naks.highestPosition();
            naks.onReceived(from, Math.min(termEndOf(from), from + dataLength + paddingLength(datagram, length)), nowNs);
            // A NAK must precede the reply to an RTT request in the same duty cycle, which lets the sender grow its window.
            if (from > highestPosition)
            {
                naks.poll(nowNs);
            }

            quietSinceNs = 0 == dataLength ? quietSinceNs : nowNs;
        }
    }

    boolean isNew(final DataHeaderFlyweight header)
    {
        return positionOf(header.termId(), header.termOffset()) >= naks.highestPosition();
    }

    /** Returns the length of the padding that follows a datagram. Of a padding frame, only the header is sent. */
    private static long paddingLength(final UnsafeBuffer datagram, final int length)
    {
        final int last = length - HEADER_LENGTH;
        if (!FrameDescriptor.isPaddingFrame(datagram, last))
        {
            return 0;
        }

        long offset = 0; // The last bytes may also be a payload that resembles a header.
        while (offset < last)
        {
            offset += frameLength(datagram, (int)offset);
        }

        return offset == last ? frameLength(datagram, last) - HEADER_LENGTH : 0;
    }

    private static long frameLength(final UnsafeBuffer datagram, final int offset)
    {
        return BitUtil.align(Math.max(1L, datagram.getInt(offset, LITTLE_ENDIAN)), FRAME_ALIGNMENT);
    }

    @Override
    public boolean shouldMeasureRtt(final long nowNs)
    {
        if (null != naks && Math.min(naks.poll(nowNs), repeatStatus(nowNs)) < SLEEP_NS_MAX)
        {
            listener.onTimerPending();
        }

        return congestionControl.shouldMeasureRtt(nowNs);
    }

    /** Returns the time until the next repetition, or {@code Long.MAX_VALUE}. */
    private long repeatStatus(final long nowNs)
    {
        if (STATUS_REPEATS == statusRepeatCount)
        {
            return Long.MAX_VALUE;
        }

        final long leftNs = quietSinceNs + ((STATUS_REPEAT_NS_MIN + naks.rttNs()) << statusRepeatCount) - nowNs;
        if (leftNs <= 0)
        {
            statusRepeatCount++;
            quietSinceNs = nowNs;
            endpoint.sendStatusMessage(connections, source.sessionId(), source.streamId(),
                termIdOf(statusPosition), termOffsetOf(statusPosition), windowLength, (short)0);
        }

        return leftNs;
    }

    /** Stops sending, because the image has told the sender that it has ended. */
    void onEnd()
    {
        statusRepeatCount = STATUS_REPEATS;
        naks.onConsumed(naks.highestPosition());
    }

    /** Returns whether a NAK of Aeron's own loss detector is to be dropped, because it would only cause a duplicate. */
    boolean suppressNak(final int termId, final int termOffset, final long nowNs)
    {
        final long position = positionOf(termId, termOffset);
        final boolean isRedundant = naks.isRecovering(position, nowNs) || naks.wasJustFilled(position, nowNs);
        if (isRedundant)
        {
            naksSent.decrementRelease(); // Aeron is about to count it.
        }

        return isRedundant;
    }

    @Override
    public void sendNak(final long fromPosition, final long toPosition)
    {
        for (long from = fromPosition; from < toPosition; from = termEndOf(from))
        {
            endpoint.transmitNak(connections, source.sessionId(), source.streamId(),
                termIdOf(from), termOffsetOf(from), (int)(Math.min(toPosition, termEndOf(from)) - from));
            naksSent.incrementRelease();
        }
    }

    @Override
    public void requestRtt(final long nowNs)
    {
        endpoint.sendRttMeasurement(connections, source.sessionId(), source.streamId(), nowNs, RECEPTION_DELTA_MARK, true);
    }

    @Override
    public void onRttMeasurement(final long nowNs, final long rttNs, final InetSocketAddress sender)
    {
        if (null != naks && rttNs >= 0 && rttNs < RTT_NS_MAX)
        {
            naks.onRttReply(nowNs - rttNs, nowNs);
        }

        congestionControl.onRttMeasurement(nowNs, rttNs, sender);
    }

    @Override
    public void onRttMeasurementSent(final long nowNs)
    {
        congestionControl.onRttMeasurementSent(nowNs);
    }

    @Override
    public long onTrackRebuild(
        final long nowNs,
        final long consumed,
        final long lastStatus,
        final long highest,
        final long rebuildStart,
        final long rebuildEnd,
        final boolean hasLoss)
    {
        return congestionControl.onTrackRebuild(nowNs, consumed, lastStatus, highest, rebuildStart, rebuildEnd, hasLoss);
    }

    @Override
    public int initialWindowLength()
    {
        return congestionControl.initialWindowLength();
    }

    @Override
    public int maxWindowLength()
    {
        return congestionControl.maxWindowLength();
    }

    @Override
    public void close()
    {
        isClosed = true;
        congestionControl.close();
    }

    boolean isClosed()
    {
        return isClosed;
    }

    private long positionOf(final int termId, final int termOffset)
    {
        final int termCount = termId - firstTermId; // Term ids wrap around.

        return (long)termCount * source.termLength() + termOffset;
    }

    private int termIdOf(final long position)
    {
        return firstTermId + (int)(position / source.termLength());
    }

    private int termOffsetOf(final long position)
    {
        return (int)position & (source.termLength() - 1);
    }

    private long termEndOf(final long position)
    {
        return position - termOffsetOf(position) + source.termLength();
    }
}
