package io.belay.fanout;

import io.belay.sbe.reader.BooleanType;
import io.belay.sbe.reader.MessageHeaderDecoder;
import io.belay.sbe.reader.MessageHeaderEncoder;
import io.belay.sbe.reader.ReadAliveDecoder;
import io.belay.sbe.reader.ReadAliveEncoder;
import io.belay.sbe.reader.ReadCode;
import io.belay.sbe.reader.ReadEndDecoder;
import io.belay.sbe.reader.ReadFeaturesDecoder;
import io.belay.sbe.reader.ReadLagDecoder;
import io.belay.sbe.reader.ReadLagRequestEncoder;
import io.belay.sbe.reader.ReadMarketChangeDecoder;
import io.belay.sbe.reader.ReadPlacesEncoder;
import io.belay.sbe.reader.ReadRequestEncoder;
import io.belay.sbe.reader.ReadStartDecoder;
import io.belay.support.api.Internal;
import io.belay.transport.MessageHandler;
import io.belay.transport.RetryTimer;
import io.belay.transport.ServerConnection;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.Features;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.NanoClock;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The reader's side of the protocol with a {@link ReadServer}. It requests frames from its current positions, and starts a new
 * session from there whenever the server is unresponsive, has been replaced, or a frame is missing. With several servers, it
 * moves to the next when the current one is unresponsive or has no node. Streams and the clock are injected, so this class does
 * not depend on Aeron.
 */
@Internal
public final class RemoteFrames
{
    static final long HEARTBEAT_INTERVAL_NS = 100_000_000L;
    /** The server timeout. CPU limits can pause a server for tenths of a second, and a new session makes it reopen files. */
    static final long SERVER_TIMEOUT_NS = 1_000_000_000L;
    /** The node name in a reader's heartbeat that asks for the server's features. Servers without features ignore the name. */
    static final String PROBE = "features";
    /** The bit in ReadFeatures that is set while the server's node does not receive one of the session's markets. */
    static final long STALE = 1L << 62;
    static final long REQUEST_INTERVAL_NS = 250_000_000L;
    private static final long START_TIMEOUT_NS = 3_000_000_000L;
    private static final long SLOW_START_TIMEOUT_NS = 10_000_000_000L;
    /** The interval at which a named reader reports its positions to the servers that it is not using. */
    static final long POSITION_REPORT_INTERVAL_NS = 10_000_000_000L;
    /** Until they time out, the sessions that readers have left occupy their names, and count towards a server's limit. */
    private static final long REFUSAL_WAIT_NS = 10_000_000_000L;
    private static final long NO_SESSION = 0;
    private static final byte[] PROBE_BYTES = PROBE.getBytes(StandardCharsets.UTF_8);
    private static final int LOOK_AHEAD_MESSAGES = 4;
    private static final int FIRST_FRAME_ATTEMPTS = 3;

    private final BelayReader.Context context;
    private final List<ServerConnection> servers;
    private final NanoClock clock;
    private final LongSupplier sessionIds;
    final RemoteMarkets markets;
    private final CommittedFrame frame = new CommittedFrame();
    private final MessageHandler onMessage = this::onMessage;
    private final MessageHandler lookAhead = this::lookAhead;
    private final RetryTimer retry = new RetryTimer(REQUEST_INTERVAL_NS);
    private final Crc32c crc = new Crc32c();
    private final ExpandableArrayBuffer staging = new ExpandableArrayBuffer(1024);
    private final MessageHeaderEncoder headerOut = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerIn = new MessageHeaderDecoder();
    private final ReadAliveEncoder aliveOut = new ReadAliveEncoder();
    private final ReadAliveDecoder aliveIn = new ReadAliveDecoder();
    private final ReadLagRequestEncoder lagOut = new ReadLagRequestEncoder();
    private final ReadLagDecoder lagIn = new ReadLagDecoder();
    private final ReadFeaturesDecoder featuresIn = new ReadFeaturesDecoder();
    private final RemoteLag lag = new RemoteLag();
    private Supplier<Map<String, ReadPosition>> reportedPositions = this::positions;
    private int serverIndex;
    private ServerConnection server;
    private FrameHandler handler;
    private ReaderException end;
    private String nodeName = "";
    private boolean isStarted;
    private boolean hasReceived;
    /** Whether the last poll has left a frame in the stream. */
    private boolean hasUndelivered;
    private boolean hasFeatures;
    private boolean isStale;
    private boolean isAwaitingMarket;
    private long marketDeadlineNs;
    private int missingFirstFrameCount;
    private boolean serverReportsLag;
    private int source;
    private long session;
    private long sessionNs;
    private long lastReceivedNs;
    private long fragmentCount;
    private long heartbeatNs;
    private long positionReportNs;
    private long refusalDeadlineNs;
    private long frameCount;
    private long sessionFrameCount;
    private long startCount;
    private long startTimeoutCount;
    private long noNodeCount;

    /**
     * Creates a reader, which sends its first request when it is polled.
     *
     * @param context    specifies what to read.
     * @param servers    the servers, in the order in which they are tried.
     * @param clock      a monotonic clock.
     * @param sessionIds supplies random session ids.
     */
    public RemoteFrames(
        final BelayReader.Context context,
        final List<ServerConnection> servers,
        final NanoClock clock,
        final LongSupplier sessionIds)
    {
        this.context = context;
        markets = new RemoteMarkets(context);
        this.servers = List.copyOf(servers);
        server = servers.get(0);
        this.clock = clock;
        this.sessionIds = sessionIds;
        positionReportNs = clock.nanoTime();
        refusalDeadlineNs = positionReportNs;
        startSession(positionReportNs);
    }

    private void startSession(final long nowNs)
    {
        isStarted = false;
        hasFeatures = false;
        isStale = false;
        serverReportsLag = false;
        lag.reset();
        nodeName = "";
        session = sessionIds.getAsLong();
        sessionNs = nowNs;
        retry.reset();
    }

    /** Selects the server of the next session. */
    RemoteFrames continueAt(final int index)
    {
        serverIndex = index;
        server = servers.get(index);

        return this;
    }

    /** Starts a new session that includes a market. */
    void addMarket(final String market, final ReadPosition position)
    {
        markets.add(market, position);
        refusalDeadlineNs = clock.nanoTime() + REFUSAL_WAIT_NS;
        startSession(clock.nanoTime());
    }

    /** Starts a new session without a market. Returns whether any market remains. */
    boolean removeMarket(final String market)
    {
        markets.remove(market);
        startSession(clock.nanoTime());

        return !markets.isEmpty();
    }

    /** Starts a new session that also receives the markets which the reader does not have yet. */
    void takeNewMarkets()
    {
        markets.takesNew = true;
        refusalDeadlineNs = clock.nanoTime() + REFUSAL_WAIT_NS;
        startSession(clock.nanoTime());
    }

    /** Sets the positions that a named reader reports to the other servers. */
    void reportPositions(final Supplier<Map<String, ReadPosition>> positions)
    {
        reportedPositions = positions;
    }

    private void switchServer(final long nowNs)
    {
        continueAt((serverIndex + 1) % servers.size());
        startSession(nowNs);
    }

    /**
     * Delivers the frames that have arrived, and sends any request or heartbeat that is due.
     *
     * @param frameHandler receives the frames.
     * @param limit        the maximum number of messages to process.
     * @return the number of frames that the handler accepted.
     * @throws ReaderException if the server reports that it cannot continue.
     */
    public int poll(final FrameHandler frameHandler, final int limit)
    {
        if (markets.isExhausted())
        {
            throw MarketChanges.nothingLeft(context.markets);
        }

        handler = frameHandler;
        final long before = frameCount;
        hasReceived = false;
        hasUndelivered = false;
        server.replies().poll(onMessage, limit);
        if (isStarted && serverReportsLag && !hasUndelivered && (hasReceived || limit <= 0))
        {
            server.replies().poll(lookAhead, LOOK_AHEAD_MESSAGES);
        }

        if (markets.isExhausted())
        {
            return (int)(frameCount - before);
        }

        // Read the clock again, since the handler may have been slow.
        lastReceivedNs = hasReceived || hasReceivedFragments() ? clock.nanoTime() : lastReceivedNs;
        if (null != end)
        {
            final ReaderException ended = end;
            end = null;
            startSession(clock.nanoTime());
            throw ended;
        }

        sendDueMessages(clock.nanoTime());

        return (int)(frameCount - before);
    }

    /** A long frame may take more than the timeout on a slow link, and a new session would send it again from its beginning. */
    private boolean hasReceivedFragments()
    {
        final long previous = fragmentCount;
        fragmentCount = isStarted ? server.replies().fragmentCount(source) : 0;

        return fragmentCount > previous;
    }

    private void sendDueMessages(final long nowNs)
    {
        if (isStarted ? nowNs - lastReceivedNs > SERVER_TIMEOUT_NS : nowNs - sessionNs > startTimeoutNs())
        {
            startTimeoutCount += isStarted ? 0 : 1;
            switchServer(nowNs);
        }

        if (!isStarted && retry.isDue(nowNs) && sendRequest())
        {
            retry.onSent(nowNs);
        }
        else if (isStarted && nowNs - heartbeatNs >= HEARTBEAT_INTERVAL_NS)
        {
            heartbeatNs = sendHeartbeat(nowNs) ? nowNs : heartbeatNs;
        }

        if (isStarted && !context.name.isEmpty() && nowNs - positionReportNs >= POSITION_REPORT_INTERVAL_NS)
        {
            positionReportNs = nowNs;
            final Map<String, ReadPosition> known = reportedPositions.get();
            servers.stream().filter((other) -> !other.equals(server))
                .forEach((other) -> sendPositions(other, NO_SESSION, List.copyOf(known.keySet()), known));
        }
    }

    /**
     * A server that is not listening gets less time if another one is. Once all servers have timed out, one that is listening
     * gets more time, because a new session would repeat its work.
     */
    private long startTimeoutNs()
    {
        if (!server.requests().isConnected())
        {
            return isAnyServerConnected() ? SERVER_TIMEOUT_NS : START_TIMEOUT_NS;
        }

        return startTimeoutCount >= servers.size() ? SLOW_START_TIMEOUT_NS : START_TIMEOUT_NS;
    }

    /** Returns whether any server is listening, even if it has not responded yet. */
    boolean isAnyServerConnected()
    {
        boolean isConnected = false;
        for (int i = 0; i < servers.size(); i++)
        {
            isConnected |= servers.get(i).requests().isConnected();
        }

        return isConnected;
    }

    private boolean sendHeartbeat(final long nowNs)
    {
        aliveOut.wrapAndApplyHeader(staging, 0, headerOut).session(session).frames(frameCount)
            .putNodeName(PROBE_BYTES, 0, hasFeatures ? 0 : PROBE_BYTES.length);
        final boolean isSent = server.requests().offer(staging, 0, aliveOut.limit());
        if (!isSent || !serverReportsLag)
        {
            return isSent;
        }

        lagOut.wrapAndApplyHeader(staging, 0, headerOut).session(session).requestTimeNs(nowNs);

        return server.requests().offer(staging, 0, lagOut.limit());
    }

    private boolean sendPositions(
        final ServerConnection to, final long ofSession, final List<String> names, final Map<String, ReadPosition> known)
    {
        final ReadPlacesEncoder encoder = new ReadPlacesEncoder().wrapAndApplyHeader(staging, 0, headerOut).session(ofSession);
        final ReadPlacesEncoder.PlacesEncoder next = encoder.placesCount(names.size());
        for (final String name : names)
        {
            final ReadPosition current = known.getOrDefault(name, ReadPosition.BEGINNING);
            next.next().position(current.position()).txid(current.txid()).hlc(current.hlc());
        }

        final byte[] ownName = context.name.getBytes(StandardCharsets.UTF_8);
        final byte[] lines = MarketNameListCodec.encode(names);
        encoder.putName(ownName, 0, ownName.length).putMarkets(lines, 0, lines.length);

        return to.requests().offer(staging, 0, encoder.limit());
    }

    private boolean sendRequest()
    {
        final List<String> names = markets.requested(reportedPositions);
        final Map<String, ReadPosition> known = markets.known();
        if (known.values().stream().anyMatch((current) -> 0 != current.hlc()) && !sendPositions(server, session, names, known))
        {
            return false;
        }

        final ReadRequestEncoder request = new ReadRequestEncoder().wrapAndApplyHeader(staging, 0, headerOut);
        request.session(session)
            .liveOnly(context.isLiveOnly && !markets.isContinued() ? BooleanType.T : BooleanType.F)
            .all(markets.takesNew ? BooleanType.T : BooleanType.F)
            .whole(context.isWholeEntries ? BooleanType.T : BooleanType.F);
        final ReadRequestEncoder.PositionsEncoder positions = request.positionsCount(names.size());
        for (final String name : names)
        {
            final ReadPosition current = known.get(name);
            final ReadPosition from = null == current ? ReadPosition.BEGINNING : current;
            positions.next().epoch(from.epoch()).position(from.position()).txid(from.txid())
                .known(null == current ? BooleanType.F : BooleanType.T);
        }

        final byte[] ownEndpoint = server.replyEndpoint().getBytes(StandardCharsets.UTF_8);
        final byte[] ownName = context.name.getBytes(StandardCharsets.UTF_8);
        final byte[] lines = MarketNameListCodec.encode(names);
        request.putEndpoint(ownEndpoint, 0, ownEndpoint.length)
            .putName(ownName, 0, ownName.length)
            .putMarkets(lines, 0, lines.length);

        return server.requests().offer(staging, 0, request.limit());
    }

    private boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        if (Defect.NONE != MessageGuard.check(buffer, offset, length))
        {
            return true; // If this was a frame, the next message reveals the gap.
        }

        final int templateId = Entry.templateId(buffer, offset);
        if (isStarted && sourceId == source)
        {
            hasReceived = true;
            if (Entry.isEntry(templateId))
            {
                return onFrame(buffer, offset, length);
            }

            if (ReadAliveDecoder.TEMPLATE_ID == templateId)
            {
                onAlive(aliveIn.wrapAndApplyHeader(buffer, offset, headerIn));
            }
            else if (ReadLagDecoder.TEMPLATE_ID == templateId)
            {
                onLag(lagIn.wrapAndApplyHeader(buffer, offset, headerIn));
            }
        }
        else if (ReadStartDecoder.TEMPLATE_ID == templateId)
        {
            onStart(buffer, offset, sourceId);
        }

        if (ReadMarketChangeDecoder.TEMPLATE_ID == templateId)
        {
            onMarketChange(new ReadMarketChangeDecoder().wrapAndApplyHeader(buffer, offset, headerIn), sourceId);
        }
        else if (ReadEndDecoder.TEMPLATE_ID == templateId)
        {
            onEnd(buffer, offset);
        }
        else if (ReadFeaturesDecoder.TEMPLATE_ID == templateId)
        {
            onFeatures(featuresIn.wrapAndApplyHeader(buffer, offset, headerIn));
        }

        return true;
    }

    /** Finds out whether a frame is waiting in the stream. Frames, and the end of the session, are left for the next poll. */
    private boolean lookAhead(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        final int templateId = length < Entry.HEADER_LENGTH ? 0 : Entry.templateId(buffer, offset);
        if (ReadAliveDecoder.TEMPLATE_ID == templateId || ReadLagDecoder.TEMPLATE_ID == templateId)
        {
            return onMessage(buffer, offset, length, sourceId);
        }

        hasUndelivered |= sourceId == source && Entry.isEntry(templateId);

        return false;
    }

    private void onMarketChange(final ReadMarketChangeDecoder change, final int sourceId)
    {
        if (session == change.session() && BooleanType.T == change.deleted())
        {
            markets.onDeleted(change.market());
        }
        else if (session == change.session() && isStarted && sourceId == source)
        {
            markets.onAdded(change.market());
        }
    }

    private void onFeatures(final ReadFeaturesDecoder features)
    {
        if (session == features.session())
        {
            hasFeatures = true;
            isStale = Features.has(features.features(), STALE);
            serverReportsLag = Features.has(features.features(), Features.READ_LAG);
            sendHeartbeatSoon();
        }
    }

    private void sendHeartbeatSoon()
    {
        heartbeatNs = clock.nanoTime() - HEARTBEAT_INTERVAL_NS;
    }

    private void onLag(final ReadLagDecoder report)
    {
        // If the counts differ, a frame was lost, and the next heartbeat starts a new session.
        final boolean isValid = session == report.session() && sessionFrameCount == report.frames();
        lag.onReport(isValid ? report.lagFrames() : BelayReader.UNKNOWN_LAG, report.requestTimeNs());
    }

    /** Checks a heartbeat's frame count, which detects a lost last frame that no later frame would reveal. */
    private void onAlive(final ReadAliveDecoder alive)
    {
        if (alive.frames() != sessionFrameCount)
        {
            startSession(clock.nanoTime());
        }
        else
        {
            nodeName = alive.nodeName();
        }
    }

    private void onStart(final DirectBuffer buffer, final int offset, final int sourceId)
    {
        final ReadStartDecoder start = new ReadStartDecoder().wrapAndApplyHeader(buffer, offset, headerIn);
        if (session != start.session())
        {
            return;
        }

        final List<ReadPosition> from = new ArrayList<>();
        start.positions().forEach((current) -> from.add(new ReadPosition(current.epoch(), current.position(), current.txid())));
        final String node = start.nodeName();
        final byte[] lines = new byte[start.marketsLength()];
        start.getMarkets(lines, 0, lines.length);
        final List<String> names = MarketNameListCodec.decode(lines);
        final Map<String, ReadPosition> starts = new TreeMap<>();
        for (int i = 0; i < Math.min(names.size(), from.size()); i++)
        {
            starts.put(names.get(i), from.get(i));
        }

        markets.onStart(starts);
        if (!markets.unknown().isEmpty())
        {
            onUnknownMarket(new ReaderException(ReaderException.Code.UNKNOWN_MARKET,
                "node '" + node + "' has no market " + String.join(", ", markets.unknown())));
            return;
        }

        nodeName = node;
        isStarted = true;
        isAwaitingMarket = false;
        sessionFrameCount = 0;
        source = sourceId;
        startCount++;
        startTimeoutCount = 0;
        hasReceived = true;
        sendHeartbeatSoon();
    }

    /** A node that is catching up learns of created markets late, so the reader tries all servers for a while. */
    private void onUnknownMarket(final ReaderException error)
    {
        final long nowNs = clock.nanoTime();
        marketDeadlineNs = isAwaitingMarket ? marketDeadlineNs : nowNs + REFUSAL_WAIT_NS;
        isAwaitingMarket = nowNs - marketDeadlineNs < 0;
        if (isAwaitingMarket)
        {
            switchServer(nowNs);
            retry.onSent(nowNs); // Delays the request, because each one makes a server open files.
        }
        else
        {
            end = error;
        }
    }

    /** Delivers a frame. Returns false if the handler refuses it, so that the stream delivers it again. */
    private boolean onFrame(final DirectBuffer buffer, final int offset, final int length)
    {
        final RemoteMarkets.Cursor current = markets.cursor(Entry.marketId(buffer, offset));
        if (null == current && markets.ignores(Entry.marketId(buffer, offset)))
        {
            sessionFrameCount++;

            return true;
        }

        if (null == current)
        {
            startSession(clock.nanoTime()); // The market's announcement was lost, or the server's version sends none.

            return true;
        }

        if (!crc.matches(buffer, offset, length) || !isNext(current, buffer, offset))
        {
            startSession(clock.nanoTime()); // A frame is missing or corrupt, so request everything after the last good one.

            return true;
        }

        if (0 == current.position && Entry.txidBefore(buffer, offset) > 0 && current.position().requiresFirstFrame())
        {
            onFirstFrameMissing(current.name, Entry.txidBefore(buffer, offset) + 1);
            return true;
        }

        hasUndelivered = true; // Remains set if the handler refuses the frame or throws.
        handler.onFrame(frame.wrap(current.name, buffer, offset, length));
        if (frame.isRefused())
        {
            return false;
        }

        hasUndelivered = false;
        if (Entry.WAL_FRAME == Entry.templateId(buffer, offset) && frame.txid() > current.txid)
        {
            lag.onFrameDelivered();
        }

        current.epoch = Entry.epoch(buffer, offset);
        current.position = Entry.position(buffer, offset);
        current.txid = frame.lastTxid();
        current.hlc = Entry.hlc(buffer, offset);
        frameCount++;
        sessionFrameCount++;

        return true;
    }

    /** Either messages were lost, or the server is of version 0.3.0 or earlier and starts with its oldest frame. */
    private void onFirstFrameMissing(final String market, final long nextTxid)
    {
        startSession(clock.nanoTime());
        if (0 == ++missingFirstFrameCount % FIRST_FRAME_ATTEMPTS)
        {
            end = FollowedMarket.retired(market, "txid 1", nextTxid);
        }
    }

    private boolean isNext(final RemoteMarkets.Cursor current, final DirectBuffer buffer, final int offset)
    {
        if (0 == current.position)
        {
            return 0 == current.txid || Entry.txidBefore(buffer, offset) == current.txid;
        }

        final long ahead = Entry.position(buffer, offset) - current.position;

        // A live-only reader starts at a position whose txid the node may not know yet.
        return context.isWholeEntries ? 0 == ahead || 1 == ahead :
            Entry.txid(buffer, offset) == current.txid + 1 || 0 == current.epoch;
    }

    private void onEnd(final DirectBuffer buffer, final int offset)
    {
        final ReadEndDecoder decoder = new ReadEndDecoder().wrapAndApplyHeader(buffer, offset, headerIn);
        if (session != decoder.session())
        {
            return;
        }

        final ReadCode code = decoder.code();
        noNodeCount += ReadCode.NO_NODE == code ? 1 : 0;
        // A reader that has never started gives up, but only after it has tried each server.
        final boolean isTransient =
            ReadCode.CLOSING == code || (ReadCode.NO_NODE == code && (markets.isPositioned() || noNodeCount < servers.size()));
        if (isTransient)
        {
            switchServer(clock.nanoTime());
        }
        else if ((ReadCode.BAD_REQUEST == code || ReadCode.BUSY == code) && !isStarted &&
            clock.nanoTime() - refusalDeadlineNs < 0)
        {
            sessionNs = clock.nanoTime(); // Keep repeating the request at this server.
        }
        else if (ReadCode.UNKNOWN_MARKET == code && markets.isPositioned() && !markets.isExhausted())
        {
            onUnknownMarket(ReaderException.fromServer(ReadCodes.of(code), decoder.text(), markets.known().keySet()));
        }
        else
        {
            end = ReaderException.fromServer(ReadCodes.of(code), decoder.text(), markets.known().keySet());
        }
    }

    /**
     * Returns the last delivered frame of each market, by name.
     */
    public Map<String, ReadPosition> positions()
    {
        return markets.positions();
    }

    boolean isAtHead()
    {
        return 0 == lagFrames();
    }

    long lagFrames()
    {
        return markets.isAnyMissing() ? BelayReader.UNKNOWN_LAG : lag.frames(hasUndelivered, clock.nanoTime());
    }

    boolean isStale()
    {
        return isStarted && (isStale || markets.isAnyMissing());
    }

    int serverIndex()
    {
        return serverIndex;
    }

    long startCount()
    {
        return startCount;
    }

    boolean isStarted()
    {
        return isStarted;
    }

    String nodeName()
    {
        return nodeName;
    }

    long reconnectCount()
    {
        return Math.max(0, startCount - 1);
    }
}
