package io.belay.fanout;

import io.belay.sbe.reader.BooleanType;
import io.belay.sbe.reader.MessageHeaderDecoder;
import io.belay.sbe.reader.ReadAliveDecoder;
import io.belay.sbe.reader.ReadCode;
import io.belay.sbe.reader.ReadLagRequestDecoder;
import io.belay.sbe.reader.ReadPlacesDecoder;
import io.belay.sbe.reader.ReadRequestDecoder;
import io.belay.sbe.reader.ReadSnapshotRequestDecoder;
import io.belay.support.api.Internal;
import io.belay.support.internal.NamePatterns;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.Connector;
import io.belay.transport.InboundStream;
import io.belay.transport.MessageHandler;
import io.belay.transport.OutboundStream;
import io.belay.transport.SessionTable;
import io.belay.transport.internal.ClientShares;
import io.belay.transport.internal.SenderNames;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.Features;
import io.belay.wire.MarketId;
import io.belay.wire.MessageGuard;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Sends committed frames to readers on other machines, over a separate stream for each. The server reads on their behalf like a
 * local reader, in its own process, so its load or failure does not affect the node. Streams and frame sources are injected, so
 * this class does not depend on Aeron or on a node.
 */
@Internal
public final class ReadServer implements Agent
{
    static final int SESSIONS_MAX = 256;
    static final int MESSAGE_LENGTH_MIN = 128 * 1024;
    /** How many readers beyond the limit can be sent a rejection at the same time. Further readers get no response, and retry. */
    static final int REFUSALS_MAX = 64;
    /** The session timeout. A reader sends a heartbeat every 100 ms. */
    private static final long SESSION_TIMEOUT_NS = 5_000_000_000L;
    private static final int REQUESTS_MAX = 16;
    private static final int LOGGED_NAME_LENGTH_MAX = 100;

    private final InboundStream requests;
    private final Opener streams;
    private final Function<BelayReader.Context, FrameSource> sources;
    private final NanoClock clock;
    private final ErrorHandler errors;
    private final MessageHandler onMessage = this::onMessage;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ReadAliveDecoder aliveIn = new ReadAliveDecoder();
    private final ReadLagRequestDecoder lagIn = new ReadLagRequestDecoder();
    private final SessionTable<ReadSession> sessions;
    /**
     * The maximum message length for new streams. It grows on demand, because long frames are rare and need large buffers for
     * every reader.
     */
    private int messageLength = MESSAGE_LENGTH_MIN;

    /** The session and positions of the last ReadPlaces message, which supplies the timestamps for the next request. */
    private long reportedSession;
    private List<ReadPosition> reportedPositions = List.of();
    private BiConsumer<String, Map<String, ReadPosition>> otherServerHandler = (name, positions) -> {};
    private UnaryOperator<String> recordedOwners = (name) -> null;
    /** Null if the server offers no snapshots. */
    private Function<String, OpenSnapshot> snapshots;

    /** Opens a stream to a reader without blocking. */
    @FunctionalInterface
    public interface Opener
    {
        /**
         * Opens the stream.
         *
         * @param endpoint         the reader's address.
         * @param messageLengthMax the length of the longest message that the stream must carry, in bytes.
         * @return the stream, which may not be connected yet.
         */
        OutboundStream open(String endpoint, int messageLengthMax);
    }

    /**
     * Creates a server.
     *
     * @param requests the stream of readers' requests.
     * @param streams  opens the streams to readers.
     * @param sources  opens the frame source that a reader has requested.
     * @param clock    a monotonic clock.
     * @param errors   receives the errors caused by readers and their messages.
     */
    public ReadServer(
        final InboundStream requests,
        final Opener streams,
        final Function<BelayReader.Context, FrameSource> sources,
        final NanoClock clock,
        final ErrorHandler errors)
    {
        this.requests = Connector.limitToLongRequests(requests);
        this.streams = streams;
        this.sources = sources;
        this.clock = clock;
        this.errors = errors;
        sessions = new SessionTable<>(SESSIONS_MAX + REFUSALS_MAX, SESSION_TIMEOUT_NS,
            (reason, cause) -> errors.onError(new IllegalArgumentException("a reader " + reason, cause)));
    }

    /** Sets the handler for the name and positions of a reader that is currently using another server. */
    void onReaderAtOtherServer(final BiConsumer<String, Map<String, ReadPosition>> handler)
    {
        otherServerHandler = handler;
    }

    /** Sets the function that returns the owner of a reader's recorded position, or null if there is none. */
    void recordedOwners(final UnaryOperator<String> owners)
    {
        recordedOwners = owners;
    }

    /** Offers snapshots to readers. The function opens a market's newest snapshot, or returns null if there is none. */
    void serveSnapshots(final Function<String, OpenSnapshot> opener)
    {
        snapshots = opener;
    }

    @Override
    public int doWork()
    {
        int work = requests.poll(onMessage, REQUESTS_MAX);
        final long nowNs = clock.nanoTime();
        for (int i = sessions.size() - 1; i >= 0; i--)
        {
            final ReadSession session = sessions.get(i);
            work += session.step(nowNs);
            if (session.oversizedLength() > 0)
            {
                messageLength = Math.max(messageLength, session.oversizedLength());
                session.end(ReadCode.CLOSING, "the next frame is too long for this stream: reconnect", nowNs);
            }
        }

        sessions.expire(nowNs);

        return work;
    }

    private boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        final Defect defect = MessageGuard.check(buffer, offset, length);
        if (Defect.NONE != defect)
        {
            errors.onError(new IllegalArgumentException("a reader sent a malformed message: " + defect));
        }
        else if (ReadRequestDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
        {
            onRequest(new ReadRequestDecoder().wrapAndApplyHeader(buffer, offset, header));
        }
        else if (ReadPlacesDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
        {
            onPositions(new ReadPlacesDecoder().wrapAndApplyHeader(buffer, offset, header));
        }
        else if (ReadAliveDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
        {
            onAlive(aliveIn.wrapAndApplyHeader(buffer, offset, header));
        }
        else if (ReadLagRequestDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
        {
            onLagRequest(lagIn.wrapAndApplyHeader(buffer, offset, header));
        }
        else if (ReadSnapshotRequestDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
        {
            onSnapshotRequest(new ReadSnapshotRequestDecoder().wrapAndApplyHeader(buffer, offset, header));
        }

        return true;
    }

    private void onAlive(final ReadAliveDecoder alive)
    {
        final ReadSession session = sessions.find(alive.session());
        if (null != session)
        {
            session.onReceived(clock.nanoTime());
            if (RemoteFrames.PROBE.equals(alive.nodeName()))
            {
                session.announce();
            }
        }
    }

    private void onLagRequest(final ReadLagRequestDecoder request)
    {
        final ReadSession session = sessions.find(request.session());
        if (null != session)
        {
            session.onLagRequest(request.requestTimeNs());
        }
    }

    private void onSnapshotRequest(final ReadSnapshotRequestDecoder request)
    {
        final ReadSession session = sessions.find(request.session());
        if (null != session && null != snapshots)
        {
            final String market = request.market();
            if (session.markets.matches(market))
            {
                session.onSnapshotRequest(() -> snapshots.apply(market));
            }
            else
            {
                session.end(ReadCode.BAD_REQUEST, SenderNames.refusal(market, session.markets), clock.nanoTime());
            }
        }
    }

    private void onPositions(final ReadPlacesDecoder message)
    {
        final long session = message.session();
        final List<ReadPosition> positions = new ArrayList<>();
        message.places()
            .forEach((position) -> positions.add(new ReadPosition(0, position.position(), position.txid(), position.hlc())));
        final String name = 0 == session ? recordedName(message.name()) : message.name();
        final byte[] lines = new byte[message.marketsLength()];
        message.getMarkets(lines, 0, lines.length);
        final List<String> markets = MarketNameListCodec.decode(lines);
        if (0 != session)
        {
            reportedSession = session;
            reportedPositions = positions;
        }
        else if (markets.size() == positions.size() && sessionsNamed(name).isEmpty() &&
            markets.stream().allMatch(NamePatterns.of(requests.senderMarkets())::matches))
        {
            final Map<String, ReadPosition> byMarket = new HashMap<>();
            for (int i = 0; i < positions.size(); i++)
            {
                byMarket.put(markets.get(i), positions.get(i));
            }

            otherServerHandler.accept(name, byMarket);
        }
    }

    /** Returns the timestamp that the reader has reported for one of its positions, or 0. */
    private long hlc(final long session, final int index)
    {
        return session == reportedSession && index < reportedPositions.size() ? reportedPositions.get(index).hlc() : 0;
    }

    /**
     * Returns the name under which the position of the current message's sender is recorded. If the sender has a client's secret
     * and the name is another holder's, it is {@code NAME/SECRET}. The reader thus works, and changes nothing of the other one.
     */
    private String recordedName(final String name)
    {
        final String owner = requests.senderName();
        String candidate = name;
        while (!name.isEmpty() && !owner.isEmpty())
        {
            final String holder = ownerOf(candidate);
            final String qualified = candidate + '/' + owner;
            if (null == holder ? !owner.equals(ownerOf(qualified)) : ReaderStatusWriter.mayReplace(owner, candidate, holder))
            {
                break;
            }

            candidate = qualified;
        }

        return candidate;
    }

    private static void warnOfTakenName(final String name, final BelayReader.Context reader)
    {
        final String shown = name.substring(0, Math.min(name.length(), LOGGED_NAME_LENGTH_MAX)).replaceAll("\\p{C}", "?");
        Loggers.of(ReadServer.class).log(System.Logger.Level.WARNING, "the reader name '" + shown + "' does not belong to " +
            "the secret " + reader.owner + ", so its reader is listed with '/" + reader.owner + "' after the name. If that " +
            "reader has only changed its secret, release the files of its old position with 'belay readers forget'");
    }

    private String ownerOf(final String name)
    {
        final String recorded = recordedOwners.apply(name);

        return null != recorded ? recorded : sessionsNamed(name).stream().map((session) -> session.owner).findAny().orElse(null);
    }

    private List<ReadSession> sessionsNamed(final String name)
    {
        return IntStream.range(0, sessions.size()).mapToObj(sessions::get).filter((other) -> name.equals(other.name)).toList();
    }

    private void onRequest(final ReadRequestDecoder request)
    {
        final long nowNs = clock.nanoTime();
        final ReadSession known = sessions.find(request.session());
        if (null != known)
        {
            known.onReceived(nowNs); // A reader repeats its request until it receives the response.

            return;
        }

        final long id = request.session();
        final BelayReader.Context context = new BelayReader.Context().liveOnly(BooleanType.T == request.liveOnly());
        context.isWholeEntries = BooleanType.T == request.whole();
        final boolean isAll = BooleanType.T == request.all();
        final List<ReadPosition> positions = new ArrayList<>();
        for (final ReadRequestDecoder.PositionsDecoder position : request.positions())
        {
            positions.add(BooleanType.T == position.known() ?
                new ReadPosition(position.epoch(), position.position(), position.txid(), hlc(id, positions.size())) : null);
        }

        final String endpoint = request.endpoint();
        final String name = request.name();
        context.name(recordedName(name));
        context.owner = requests.senderName();
        if (!name.equals(context.name) && null == ownerOf(context.name))
        {
            warnOfTakenName(name, context);
        }

        context.permittedMarkets = NamePatterns.of(requests.senderMarkets());
        final byte[] lines = new byte[request.marketsLength()];
        request.getMarkets(lines, 0, lines.length);
        final ReadSession earlier = sessions.find(endpoint);
        if (null != earlier && (context.owner.isEmpty() || context.owner.equals(earlier.owner)))
        {
            sessions.remove(earlier); // The reader has started a new session, and ignores the old one.
        }

        final ReadSession session = sessions.open(
            id, endpoint, false, nowNs, (to) -> new ReadSession(context, streams.open(to, messageLength), errors, nowNs));
        if (null != session)
        {
            begin(session, context, isAll, MarketNameListCodec.decode(lines), positions, nowNs);
        }
    }

    private void begin(
        final ReadSession session,
        final BelayReader.Context context,
        final boolean isAll,
        final List<String> names,
        final List<ReadPosition> positions,
        final long nowNs)
    {
        if (sessions.size() > SESSIONS_MAX && sessions.countOfMachine(session.endpoint()) > ClientShares.shareOf(SESSIONS_MAX))
        {
            session.end(ReadCode.BUSY, "the server has reached its limit of " + SESSIONS_MAX + " readers", nowNs);

            return;
        }

        if (names.size() != positions.size())
        {
            session.end(ReadCode.BAD_REQUEST, "the request has " + names.size() + " markets but " + positions.size() +
                " positions",
                nowNs);

            return;
        }

        final String forbidden = names.stream().filter((market) -> !session.markets.matches(market)).findAny().orElse(null);
        if (null != forbidden)
        {
            session.end(ReadCode.BAD_REQUEST, SenderNames.refusal(forbidden, session.markets), nowNs);

            return;
        }

        if (!session.name.isEmpty())
        {
            sessionsNamed(session.name).stream().filter((other) -> other != session).forEach((other) ->
                other.end(ReadCode.REPLACED, "another reader has connected as '" + session.name + "', from " +
                session.endpoint() + ": give each reader a unique name", nowNs));
        }

        final Map<String, ReadPosition> known = new HashMap<>();
        for (int i = 0; i < names.size(); i++)
        {
            if (null != positions.get(i))
            {
                known.put(names.get(i), positions.get(i));
            }
        }

        context.excludedMarkets = names.stream()
            .filter((market) -> isAll && !known.containsKey(market) && MarketId.isName(market)).collect(Collectors.toSet());

        try
        {
            final BelayReader.Context wanted =
                (isAll ? context : context.markets(names.toArray(new String[0]))).positions(known);
            session.follow(() -> sources.apply(wanted), Features.READ_LAG | (null == snapshots ? 0 : Features.READ_SNAPSHOT));
        }
        catch (final IllegalArgumentException ex)
        {
            session.end(ReadCode.BAD_REQUEST, ex.getMessage(), nowNs);
        }
    }

    /** Returns whether any session needs another poll soon, although no wake-up signal will come. */
    boolean isBehind()
    {
        for (int i = sessions.size() - 1; i >= 0; i--)
        {
            if (sessions.get(i).isBehind())
            {
                return true;
            }
        }

        return false;
    }

    int sessionCount()
    {
        return sessions.size();
    }

    @Override
    public void onClose()
    {
        final long nowNs = clock.nanoTime();
        for (int i = 0; i < sessions.size(); i++)
        {
            sessions.get(i).end(ReadCode.CLOSING, "the server is shutting down", nowNs);
        }

        sessions.expire(nowNs); // Notifies the readers whose streams are not back pressured.
        CloseHelper.quietCloseAll(sessions, requests);
    }

    @Override
    public String roleName()
    {
        return "belay-serve";
    }
}
