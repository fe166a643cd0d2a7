package io.belay.fanout;

import io.belay.sbe.reader.BooleanType;
import io.belay.sbe.reader.MessageHeaderEncoder;
import io.belay.sbe.reader.ReadAliveEncoder;
import io.belay.sbe.reader.ReadCode;
import io.belay.sbe.reader.ReadEndEncoder;
import io.belay.sbe.reader.ReadFeaturesEncoder;
import io.belay.sbe.reader.ReadLagEncoder;
import io.belay.sbe.reader.ReadMarketChangeEncoder;
import io.belay.sbe.reader.ReadStartEncoder;
import io.belay.support.internal.NamePatterns;
import io.belay.transport.OutboundStream;
import io.belay.transport.ServerSession;
import io.belay.transport.TransportException;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.ExpandableArrayBuffer;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A {@link ReadServer}'s session with one reader. Each session has its own stream, so a slow reader delays no other. Frames that
 * are back pressured stay in the node's log until they can be sent.
 */
final class ReadSession extends ServerSession
{
    /** The maximum number of frames per step, after which the other sessions get their turn. */
    private static final int BATCH = 256;
    private static final long END_TIMEOUT_NS = 2_000_000_000L;

    /** The name under which the reader's position is recorded. */
    final String name;
    /** The name of the client's secret; empty if the client is trusted. */
    final String owner;
    final NamePatterns markets;
    private final FrameHandler handler = this::send;
    private final ExpandableArrayBuffer staging = new ExpandableArrayBuffer(256);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final ErrorHandler errors;
    private final ReadLagEncoder lagOut = new ReadLagEncoder();
    /** The changes that the reader has not been sent yet. No frame may overtake them. */
    private final ArrayDeque<MarketChanges.Change> changes = new ArrayDeque<>();
    private Supplier<FrameSource> sourceOpener;
    private FrameSource frames;
    /** Replaces the frames once the reader has requested a snapshot. */
    private SnapshotUpload upload;
    private long features;
    private boolean isAnnouncementDue;
    private boolean isStale;
    private boolean isLagRequested;
    private long lagRequestTimeNs;
    private long heartbeatNs;
    private long frameCount;
    private int oversizedLength;
    private boolean isStarted;
    private boolean isFull;
    private ReadCode endCode;
    private String endText;
    private long endNs;

    ReadSession(final BelayReader.Context reader, final OutboundStream stream, final ErrorHandler errors, final long nowNs)
    {
        super(stream);
        name = reader.name;
        owner = reader.owner;
        markets = reader.permittedMarkets;
        reader.changes.listener(changes::add);
        this.errors = errors;
        heartbeatNs = nowNs;
    }

    /** Sets the frame source. The next step opens it, and reports any failure to the reader. */
    void follow(final Supplier<FrameSource> source, final long serverFeatures)
    {
        sourceOpener = source;
        features = serverFeatures;
    }

    void announce()
    {
        isAnnouncementDue = true;
    }

    void onLagRequest(final long requestTimeNs)
    {
        isLagRequested = true;
        lagRequestTimeNs = requestTimeNs;
    }

    /** Stops sending frames, and sends a snapshot instead. The next step opens it. A repeated request is ignored. */
    void onSnapshotRequest(final Supplier<OpenSnapshot> opener)
    {
        if (null == upload && null == endCode)
        {
            closeSources();
            upload = new SnapshotUpload(id(), replies(), opener);
        }
    }

    private void closeSources()
    {
        CloseHelper.quietCloseAll(frames, upload);
        frames = null;
        upload = null;
    }

    /** Ends the session. The reason is sent to the reader as soon as its stream accepts it. */
    void end(final ReadCode code, final String text, final long nowNs)
    {
        if (null == endCode)
        {
            endCode = code;
            endText = text;
            endNs = nowNs;
            closeSources();
        }
    }

    /** Returns whether the session can be removed: the reader has been notified of its end, or has timed out. */
    @Override
    protected boolean isExpired(final long nowNs, final boolean isTimedOut)
    {
        return null == endCode ? isTimedOut : sendEnd() || nowNs - endNs > END_TIMEOUT_NS;
    }

    private boolean sendEnd()
    {
        try
        {
            if (!sendChanges())
            {
                return false;
            }

            final byte[] text = endText.getBytes(StandardCharsets.UTF_8);
            final ReadEndEncoder end = new ReadEndEncoder().wrapAndApplyHeader(staging, 0, header);
            end.code(endCode).session(id()).putText(text, 0, text.length);

            return replies().offer(staging, 0, end.limit());
        }
        catch (final TransportException ex)
        {
            return true; // The stream has ended, so the reader cannot be notified.
        }
    }

    int step(final long nowNs)
    {
        if (null != endCode || null == sourceOpener)
        {
            return 0;
        }

        try
        {
            return null == upload ? sendFrames(nowNs) : upload.step();
        }
        catch (final ReaderException ex)
        {
            end(ReadCodes.of(ex.code()), ex.getMessage(), nowNs);
        }
        catch (final RuntimeException ex)
        {
            errors.onError(ex);
            end(ReadCode.DAMAGED, "the server failed to read the log: " + ex, nowNs);
        }

        return 1;
    }

    private int sendFrames(final long nowNs)
    {
        frames = null == frames ? sourceOpener.get() : frames;
        isStarted = isStarted || (sendFeatures() && start());
        if (!isStarted)
        {
            return 0;
        }

        if (isFull)
        {
            sendResponses(); // The frames would otherwise take all the space that the reader frees.
        }

        final int count = frames.poll(handler, BATCH);
        sendResponses();
        if (nowNs - heartbeatNs >= RemoteFrames.HEARTBEAT_INTERVAL_NS && sendHeartbeat())
        {
            heartbeatNs = nowNs;
        }

        return count;
    }

    /** Announces the features if the reader has asked, or the node's staleness has changed. Returns false if back pressured. */
    private boolean sendFeatures()
    {
        if (isStale != frames.isStale())
        {
            isStale = !isStale;
            isAnnouncementDue = true;
        }

        if (isAnnouncementDue)
        {
            final ReadFeaturesEncoder message = new ReadFeaturesEncoder().wrapAndApplyHeader(staging, 0, header);
            message.session(id()).features(isStale ? features | RemoteFrames.STALE : features);
            isAnnouncementDue = !replies().offer(staging, 0, message.limit());
        }

        return !isAnnouncementDue;
    }

    private void sendResponses()
    {
        if (sendChanges() && sendFeatures() && isLagRequested)
        {
            lagOut.wrapAndApplyHeader(staging, 0, header)
                .session(id()).requestTimeNs(lagRequestTimeNs).frames(frameCount).lagFrames(frames.lagFrames());
            isLagRequested = !replies().offer(staging, 0, lagOut.limit());
        }
    }

    private boolean start()
    {
        // A reader needs to know at its start which of its positions are obsolete. It accepts additions only afterwards.
        final List<MarketChanges.Change> additions = changes.stream().filter((change) -> null != change.start()).toList();
        changes.removeIf((change) -> null != change.start());
        final boolean isSent = sendChanges() && sendStart(frames.positions());
        changes.addAll(additions);

        return isSent;
    }

    /** Sends the markets that have been added or deleted. Returns false if back pressured. */
    private boolean sendChanges()
    {
        while (!changes.isEmpty())
        {
            final MarketChanges.Change change = changes.getFirst();
            final ReadMarketChangeEncoder message = new ReadMarketChangeEncoder().wrapAndApplyHeader(staging, 0, header);
            message.session(id()).deleted(null == change.start() ? BooleanType.T : BooleanType.F).market(change.market());
            if (!replies().offer(staging, 0, message.limit()))
            {
                return false;
            }

            changes.removeFirst();
        }

        return true;
    }

    private boolean sendStart(final Map<String, ReadPosition> from)
    {
        if (!replies().isConnected())
        {
            return false; // The stream's maximum length is unknown until the driver has opened it.
        }

        final ReadStartEncoder start = new ReadStartEncoder().wrapAndApplyHeader(staging, 0, header);
        start.session(id());
        final ReadStartEncoder.PositionsEncoder positions = start.positionsCount(from.size());
        from.values().forEach((position) ->
            positions.next().epoch(position.epoch()).position(position.position()).txid(position.txid()));
        final byte[] lines = MarketNameListCodec.encode(from.keySet());
        final byte[] node = frames.nodeName().getBytes(StandardCharsets.UTF_8);
        start.putNodeName(node, 0, node.length).putMarkets(lines, 0, lines.length);
        if (start.limit() > replies().messageLengthMax())
        {
            oversizedLength = start.limit();
            return false;
        }

        return replies().offer(staging, 0, start.limit());
    }

    private boolean sendHeartbeat()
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
            oversizedLength = length;
            frame.refuse();
        }
        else if (sendChanges() && replies().offer(frame.entry(), 0, length))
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

    /** Returns whether this session needs another poll soon, although no wake-up signal will come. */
    boolean isBehind()
    {
        return null != upload ? !upload.isComplete() : null != frames && (!isStarted || isFull || frames.isBehind());
    }

    /** Returns the length of a frame that is too long for this stream, or 0 if there is none. */
    int oversizedLength()
    {
        return oversizedLength;
    }

    @Override
    public void close()
    {
        closeSources();
        super.close();
    }
}
