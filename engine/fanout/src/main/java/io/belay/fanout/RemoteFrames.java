package io.belay.fanout;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

import io.belay.sbe.reader.BooleanType;
import io.belay.sbe.reader.MessageHeaderDecoder;
import io.belay.sbe.reader.MessageHeaderEncoder;
import io.belay.sbe.reader.ReadAliveDecoder;
import io.belay.sbe.reader.ReadAliveEncoder;
import io.belay.sbe.reader.ReadCode;
import io.belay.sbe.reader.ReadEndDecoder;
import io.belay.sbe.reader.ReadPlacesEncoder;
import io.belay.sbe.reader.ReadRequestEncoder;
import io.belay.sbe.reader.ReadStartDecoder;
import io.belay.transport.MessageHandler;
import io.belay.transport.RetryTimer;
import io.belay.transport.ServerConnection;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

/**
 * The reader's side of a conversation with a {@link ReadServer}: asks where to go on, and asks again from there whenever the
 * server falls silent, another one answers in its place, or a frame is missing. Of several servers it asks the next one when one
 * is silent or has no node. Knows neither Aeron nor machines.
 */
public final class RemoteFrames
{
    static final long ALIVE_INTERVAL_NS = 100_000_000L;
    /** Servers are stopped for tenths of a second where processor time is capped, and asking anew opens files there. */
    static final long SILENT_NS = 1_000_000_000L;
    private static final long ASK_INTERVAL_NS = 250_000_000L;
    private static final long PATIENCE_NS = 3_000_000_000L;
    /** Between two words to the servers that are not read. */
    static final long ELSEWHERE_NS = 10_000_000_000L;
    private static final long ELSEWHERE = 0;

    private final BelayReader.Context context;
    private final List<ServerConnection> servers;
    private final NanoClock clock;
    private final LongSupplier sessionIds;
    private final Long2ObjectHashMap<Place> places = new Long2ObjectHashMap<>();
    private final CommittedFrame frame = new CommittedFrame();
    private final MessageHandler onMessage = this::onMessage;
    private final RetryTimer retry = new RetryTimer(ASK_INTERVAL_NS);
    private final Crc32c crc = new Crc32c();
    private final ExpandableArrayBuffer staging = new ExpandableArrayBuffer(1024);
    private final MessageHeaderEncoder headerOut = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerIn = new MessageHeaderDecoder();
    private final ReadAliveEncoder aliveOut = new ReadAliveEncoder();
    private final ReadAliveDecoder aliveIn = new ReadAliveDecoder();
    private ServerConnection server;
    private FrameHandler handler;
    private ReaderException end;
    private String nodeName = "";
    private boolean isStarted;
    private boolean hasHeard;
    private int source;
    private long session;
    private long sessionNs;
    private long heardNs;
    private long aliveNs;
    private long elsewhereNs;
    private long frameCount;
    private long sessionFrameCount;
    private long startCount;

    /** Where one market stands. */
    private static final class Place
    {
        private final String name;
        private long epoch;
        private long position;
        private long txid;
        private long hlc;

        Place(final String name, final ReadPosition at)
        {
            this.name = name;
            epoch = at.epoch();
            position = at.position();
            txid = at.txid();
            hlc = at.hlc();
        }

        ReadPosition position()
        {
            return new ReadPosition(epoch, position, txid, hlc);
        }
    }

    /**
     * @param context    that says what to read.
     * @param servers    that have it, the first to be asked first.
     * @param clock      monotonic time.
     * @param sessionIds random numbers.
     */
    public RemoteFrames(
        final BelayReader.Context context,
        final List<ServerConnection> servers,
        final NanoClock clock,
        final LongSupplier sessionIds)
    {
        this.context = context;
        this.servers = List.copyOf(servers);
        server = servers.get(0);
        this.clock = clock;
        this.sessionIds = sessionIds;
        elsewhereNs = clock.nanoTime();
        begin(elsewhereNs);
    }

    private void begin(final long nowNs)
    {
        isStarted = false;
        nodeName = "";
        session = sessionIds.getAsLong();
        sessionNs = nowNs;
        retry.reset();
    }

    private void beginElsewhere(final long nowNs)
    {
        server = servers.get((servers.indexOf(server) + 1) % servers.size());
        begin(nowNs);
    }

    /**
     * Hands over what has come, and says what there is to say.
     *
     * @param frameHandler of the frames.
     * @param limit        of messages.
     * @return how many frames were taken.
     * @throws ReaderException when the server says that it cannot go on.
     */
    public int poll(final FrameHandler frameHandler, final int limit)
    {
        handler = frameHandler;
        final long before = frameCount;
        hasHeard = false;
        server.replies().poll(onMessage, limit);
        heardNs = hasHeard ? clock.nanoTime() : heardNs; // A handler may have taken its time.
        if (null != end)
        {
            final ReaderException ended = end;
            end = null;
            begin(clock.nanoTime());
            throw ended;
        }

        talk(clock.nanoTime());

        return (int)(frameCount - before);
    }

    private void talk(final long nowNs)
    {
        if (isStarted ? nowNs - heardNs > SILENT_NS : nowNs - sessionNs > PATIENCE_NS)
        {
            beginElsewhere(nowNs);
        }

        if (!isStarted && retry.isDue(nowNs) && ask())
        {
            retry.onSent(nowNs);
        }
        else if (isStarted && nowNs - aliveNs >= ALIVE_INTERVAL_NS)
        {
            aliveOut.wrapAndApplyHeader(staging, 0, headerOut).session(session).frames(frameCount).putNodeName(staging, 0, 0);
            aliveNs = server.requests().offer(staging, 0, aliveOut.limit()) ? nowNs : aliveNs;
        }

        if (isStarted && !context.name.isEmpty() && nowNs - elsewhereNs >= ELSEWHERE_NS)
        {
            elsewhereNs = nowNs;
            final Map<String, ReadPosition> known = positions();
            servers.stream().filter((other) -> !other.equals(server))
                .forEach((other) -> tellPlaces(other, ELSEWHERE, List.copyOf(known.keySet()), known));
        }
    }

    private boolean tellPlaces(
        final ServerConnection to, final long ofSession, final List<String> names, final Map<String, ReadPosition> known)
    {
        final ReadPlacesEncoder told = new ReadPlacesEncoder().wrapAndApplyHeader(staging, 0, headerOut).session(ofSession);
        final ReadPlacesEncoder.PlacesEncoder next = told.placesCount(names.size());
        for (final String name : names)
        {
            final ReadPosition place = known.getOrDefault(name, ReadPosition.BEGINNING);
            next.next().position(place.position()).txid(place.txid()).hlc(place.hlc());
        }

        final byte[] ownName = context.name.getBytes(StandardCharsets.UTF_8);
        final byte[] lines = MarketLines.encode(names);
        told.putName(ownName, 0, ownName.length).putMarkets(lines, 0, lines.length);

        return to.requests().offer(staging, 0, told.limit());
    }

    /** Where it stands, or is to begin. */
    private Map<String, ReadPosition> known()
    {
        return places.isEmpty() ? context.positions : positions();
    }

    private boolean ask()
    {
        final Map<String, ReadPosition> known = known();
        final List<String> markets =
            places.isEmpty() ? context.markets : places.values().stream().map((place) -> place.name).toList();
        final List<String> names = markets.isEmpty() ? List.copyOf(known.keySet()) : markets;
        if (known.values().stream().anyMatch((place) -> 0 != place.hlc()) && !tellPlaces(server, session, names, known))
        {
            return false;
        }

        final ReadRequestEncoder request = new ReadRequestEncoder().wrapAndApplyHeader(staging, 0, headerOut);
        request.session(session)
            .liveOnly(context.isLiveOnly ? BooleanType.T : BooleanType.F)
            .all(markets.isEmpty() ? BooleanType.T : BooleanType.F)
            .whole(context.isWhole ? BooleanType.T : BooleanType.F);
        final ReadRequestEncoder.PositionsEncoder positions = request.positionsCount(names.size());
        for (final String name : names)
        {
            final ReadPosition place = known.get(name);
            final ReadPosition from = null == place ? ReadPosition.BEGINNING : place;
            positions.next().epoch(from.epoch()).position(from.position()).txid(from.txid())
                .known(null == place ? BooleanType.F : BooleanType.T);
        }

        final byte[] ownEndpoint = server.replyEndpoint().getBytes(StandardCharsets.UTF_8);
        final byte[] ownName = context.name.getBytes(StandardCharsets.UTF_8);
        final byte[] lines = MarketLines.encode(names);
        request.putEndpoint(ownEndpoint, 0, ownEndpoint.length)
            .putName(ownName, 0, ownName.length)
            .putMarkets(lines, 0, lines.length);

        return server.requests().offer(staging, 0, request.limit());
    }

    private boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        if (Defect.NONE != MessageGuard.check(buffer, offset, length))
        {
            return true; // What is missing then shows by the next one.
        }

        final int templateId = Entry.templateId(buffer, offset);
        if (isStarted && sourceId == source)
        {
            hasHeard = true;
            if (Entry.isEntry(templateId))
            {
                return onFrame(buffer, offset, length);
            }

            if (ReadAliveDecoder.TEMPLATE_ID == templateId)
            {
                onAlive(aliveIn.wrapAndApplyHeader(buffer, offset, headerIn));
            }
        }
        else if (ReadStartDecoder.TEMPLATE_ID == templateId)
        {
            onStart(buffer, offset, sourceId);
        }

        if (ReadEndDecoder.TEMPLATE_ID == templateId)
        {
            onEnd(buffer, offset);
        }

        return true;
    }

    /** The last frame may be missing, too: no later one shows that. */
    private void onAlive(final ReadAliveDecoder alive)
    {
        if (alive.frames() != sessionFrameCount)
        {
            begin(clock.nanoTime());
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
        start.positions().forEach((place) -> from.add(new ReadPosition(place.epoch(), place.position(), place.txid())));
        nodeName = start.nodeName();
        final byte[] lines = new byte[start.marketsLength()];
        start.getMarkets(lines, 0, lines.length);
        final List<String> names = MarketLines.decode(lines);
        final Map<String, ReadPosition> known = known();
        for (int i = 0; i < Math.min(names.size(), from.size()); i++)
        {
            final ReadPosition before = known.getOrDefault(names.get(i), ReadPosition.BEGINNING);
            final boolean isSame = before.position() == from.get(i).position() && before.txid() == from.get(i).txid();
            places.put(MarketId.of(names.get(i)), new Place(names.get(i), isSame ? before : from.get(i)));
        }

        isStarted = true;
        sessionFrameCount = 0;
        source = sourceId;
        startCount++;
        hasHeard = true;
    }

    /** False when the handler has no room for it: it comes again. */
    private boolean onFrame(final DirectBuffer buffer, final int offset, final int length)
    {
        final Place place = places.get(Entry.marketId(buffer, offset));
        if (null == place)
        {
            sessionFrameCount++;

            return true;
        }

        if (!crc.matches(buffer, offset, length) || !isNext(place, buffer, offset))
        {
            begin(clock.nanoTime()); // Something is missing, or damaged: from the last one on all comes again.

            return true;
        }

        handler.onFrame(frame.wrap(place.name, buffer, offset, length));
        if (frame.isRefused())
        {
            return false;
        }

        place.epoch = Entry.epoch(buffer, offset);
        place.position = Entry.position(buffer, offset);
        place.txid = frame.lastTxid();
        place.hlc = Entry.hlc(buffer, offset);
        frameCount++;
        sessionFrameCount++;

        return true;
    }

    private boolean isNext(final Place place, final DirectBuffer buffer, final int offset)
    {
        if (0 == place.position)
        {
            return 0 == place.txid || Entry.txidBefore(buffer, offset) == place.txid;
        }

        final long ahead = Entry.position(buffer, offset) - place.position;

        // A live reader begins at a position whose txid the node may not have heard of yet.
        return context.isWhole ? 0 == ahead || 1 == ahead :
            Entry.txid(buffer, offset) == place.txid + 1 || 0 == place.epoch;
    }

    private void onEnd(final DirectBuffer buffer, final int offset)
    {
        final ReadEndDecoder decoder = new ReadEndDecoder().wrapAndApplyHeader(buffer, offset, headerIn);
        if (session != decoder.session())
        {
            return;
        }

        final ReadCode code = decoder.code();
        final boolean isPassing = ReadCode.CLOSING == code || (ReadCode.NO_NODE == code && startCount > 0);
        if (isPassing)
        {
            beginElsewhere(clock.nanoTime());
        }
        else
        {
            end = ReaderException.told(ReadCodes.of(code), decoder.text(), known().keySet());
        }
    }

    /**
     * @return the last frame of each market that was handed over.
     */
    public Map<String, ReadPosition> positions()
    {
        final Map<String, ReadPosition> positions = new TreeMap<>();
        places.values().forEach((place) -> positions.put(place.name, place.position()));

        return positions;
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
