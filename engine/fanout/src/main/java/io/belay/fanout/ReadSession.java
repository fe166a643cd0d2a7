package io.belay.fanout;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Supplier;

import io.belay.sbe.reader.MessageHeaderEncoder;
import io.belay.sbe.reader.ReadAliveEncoder;
import io.belay.sbe.reader.ReadCode;
import io.belay.sbe.reader.ReadEndEncoder;
import io.belay.sbe.reader.ReadStartEncoder;
import io.belay.transport.OutboundStream;
import io.belay.transport.ServerSession;
import io.belay.transport.TransportException;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.ExpandableArrayBuffer;

/**
 * One reader that a {@link ReadServer} sends frames to, over a stream of its own: so its own pace holds up no other. What finds
 * no room there stays in the node's log until it does.
 */
final class ReadSession extends ServerSession
{
    /** Of frames in a step: then the others have their turn. */
    private static final int BATCH = 256;
    private static final long END_NS = 2_000_000_000L;

    final String name;
    private final FrameHandler handler = this::send;
    private final ExpandableArrayBuffer staging = new ExpandableArrayBuffer(256);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final ErrorHandler errors;
    private Supplier<FrameSource> wanted;
    private FrameSource frames;
    private long aliveNs;
    private long frameCount;
    private int tooLong;
    private boolean isStarted;
    private boolean isFull;
    private ReadCode endCode;
    private String endText;
    private long endNs;

    ReadSession(final String name, final OutboundStream stream, final ErrorHandler errors, final long nowNs)
    {
        super(stream);
        this.name = name;
        this.errors = errors;
        aliveNs = nowNs;
    }

    /** Opened by the next step, which tells the reader when that fails. */
    void follow(final Supplier<FrameSource> source)
    {
        wanted = source;
    }

    /** The reader is told why, as soon as it can hear. */
    void end(final ReadCode code, final String text, final long nowNs)
    {
        if (null == endCode)
        {
            endCode = code;
            endText = text;
            endNs = nowNs;
            CloseHelper.quietClose(frames);
            frames = null;
        }
    }

    /** Whether the reader was told its end, or hears no more. */
    @Override
    protected boolean isOver(final long nowNs, final boolean isTimedOut)
    {
        return null == endCode ? isTimedOut : tellEnd() || nowNs - endNs > END_NS;
    }

    private boolean tellEnd()
    {
        final byte[] text = endText.getBytes(StandardCharsets.UTF_8);
        final ReadEndEncoder end = new ReadEndEncoder().wrapAndApplyHeader(staging, 0, header);
        end.code(endCode).session(id()).putText(text, 0, text.length);

        try
        {
            return replies().offer(staging, 0, end.limit());
        }
        catch (final TransportException ex)
        {
            return true; // The stream has ended, so nobody hears.
        }
    }

    int step(final long nowNs)
    {
        if (null != endCode || null == wanted)
        {
            return 0;
        }

        try
        {
            frames = null == frames ? wanted.get() : frames;
            isStarted = isStarted || start();
            final int count = isStarted ? frames.poll(handler, BATCH) : 0;
            if (isStarted && nowNs - aliveNs >= RemoteFrames.ALIVE_INTERVAL_NS && live())
            {
                aliveNs = nowNs;
            }

            return count;
        }
        catch (final ReaderException ex)
        {
            end(ReadCodes.of(ex.code()), ex.getMessage(), nowNs);
        }
        catch (final RuntimeException ex)
        {
            errors.onError(ex);
            end(ReadCode.DAMAGED, "the server could not read on: " + ex, nowNs);
        }

        return 1;
    }

    private boolean start()
    {
        final Map<String, ReadPosition> from = frames.positions();
        final ReadStartEncoder start = new ReadStartEncoder().wrapAndApplyHeader(staging, 0, header);
        start.session(id());
        final ReadStartEncoder.PositionsEncoder positions = start.positionsCount(from.size());
        from.values().forEach((place) ->
            positions.next().epoch(place.epoch()).position(place.position()).txid(place.txid()));
        final byte[] lines = MarketLines.encode(from.keySet());
        final byte[] node = frames.nodeName().getBytes(StandardCharsets.UTF_8);
        start.putNodeName(node, 0, node.length).putMarkets(lines, 0, lines.length);

        return replies().offer(staging, 0, start.limit());
    }

    private boolean live()
    {
        final byte[] node = frames.nodeName().getBytes(StandardCharsets.UTF_8);
        final ReadAliveEncoder alive = new ReadAliveEncoder().wrapAndApplyHeader(staging, 0, header);
        alive.session(id()).frames(frameCount).putNodeName(node, 0, node.length);

        return replies().offer(staging, 0, alive.limit());
    }

    private void send(final CommittedFrame frame)
    {
        final int length = frame.entry().capacity();
        if (length > replies().messageLengthMax())
        {
            tooLong = length;
            frame.refuse();
        }
        else if (replies().offer(frame.entry(), 0, length))
        {
            frameCount++;
            isFull = false;
        }
        else
        {
            isFull = true;
            frame.refuse();
        }
    }

    /** Whether it has to be looked after soon, though nobody rings for that. */
    boolean isBehind()
    {
        return null != frames && (!isStarted || isFull || frames.isBehind());
    }

    /** Length of a frame that this stream cannot carry, 0 when there is none. */
    int tooLong()
    {
        return tooLong;
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(frames);
        frames = null;
        super.close();
    }
}
