package io.belay.replication.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

import io.belay.replication.log.OwnerConfig;
import io.belay.replication.log.ReplicationException;
import io.belay.sbe.client.OutcomeKind;
import io.belay.sbe.client.RefusalCode;
import io.belay.support.internal.NamePatterns;
import io.belay.transport.OutboundStream;
import io.belay.transport.internal.ClientShares;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.MutableInteger;

/**
 * The client sessions of this node.
 */
public final class ClientSessions
{
    private static final int SESSION_COUNT_MAX = 1024;
    private static final long OPEN_TIMEOUT_NS = 5_000_000_000L;
    private static final long STUCK_CLIENT_TIMEOUT_NS = 5_000_000_000L;

    private final OwnerConfig config;
    private final IntFunction<OutboundStream> streams;
    private final Long2ObjectHashMap<ClientSession> byId = new Long2ObjectHashMap<>();
    private final List<Opening> openings = new ArrayList<>();
    private final List<ClientSession> backPressured = new ArrayList<>();
    private final ClientPublisher publisher = new ClientPublisher();
    private final ErrorHandler errorHandler;
    private Function<String, OutboundStream> remoteStreams;
    private Supplier<String> senderMarkets = () -> "";
    private LongConsumer onClosed = (sessionId) -> { };
    private long nextId;
    private final MutableInteger totalInFlight = new MutableInteger();
    private final long[] refusedCounts = new long[RefusalCode.values().length];
    private long refusedCount;

    private record Opening(ClientSession session, long correlationId, RefusalCode code, long deadlineNs)
    {
    }

    public ClientSessions(
        final OwnerConfig config, final IntFunction<OutboundStream> streams, final long firstId, final ErrorHandler errorHandler)
    {
        this.config = config;
        this.streams = streams;
        nextId = firstId;
        this.errorHandler = errorHandler;
    }

    /** Sets the factory that opens a remote client's response stream by address and port. */
    public void remoteStreams(final Function<String, OutboundStream> opener)
    {
        remoteStreams = opener;
    }

    /** Sets the source of the markets to which the remote client is limited whose request is being handled. */
    public void senderMarkets(final Supplier<String> markets)
    {
        senderMarkets = markets;
    }

    /** Sets the listener that receives the id of each session that is closed. */
    public void onClosed(final LongConsumer listener)
    {
        onClosed = listener;
    }

    public ClientPublisher publisher()
    {
        return publisher;
    }

    public int size()
    {
        return byId.size();
    }

    public int inFlightCount()
    {
        return totalInFlight.get();
    }

    public long refusedCount()
    {
        return refusedCount;
    }

    public long refusedCount(final RefusalCode code)
    {
        return refusedCounts[code.value()];
    }

    Iterable<ClientSession> all()
    {
        return byId.values();
    }

    /** Returns the sessions in the order in which they were opened. */
    List<ClientSession> inOrder()
    {
        return byId.values().stream().sorted(Comparator.comparingLong((session) -> session.id)).toList();
    }

    public ClientSession get(final long sessionId)
    {
        return byId.get(sessionId);
    }

    /** Opens or refuses a session. The response is sent by {@link #step}, once the client's response stream is connected. */
    void open(final SessionRequest request, final RefusalCode refusal, final long nowNs)
    {
        if (!hasSpace(openings.stream().map(Opening::session).toList(), request))
        {
            throw new IllegalStateException("too many requests of this client or of others are waiting for a session response");
        }

        final RefusalCode code =
            RefusalCode.NONE == refusal && !hasSpace(byId.values(), request) ? RefusalCode.SESSIONS_EXHAUSTED : refusal;
        final OutboundStream stream =
            request.isRemote() ? remoteStreams.apply(request.endpoint()) : streams.apply(request.responseStreamId());
        final long id = nextId++ & Long.MAX_VALUE;
        final ClientSession session = new ClientSession(
            id, 0 == request.clientId() ? id : request.clientId(), request.isNewClient() ||
            0 == request.clientId(), request.shortName(),
            stream, request.sourceId(), request.isRemote(), totalInFlight);
        session.endpoint = request.endpointOrEmpty();
        session.limitTo(request.isRemote() ? NamePatterns.of(senderMarkets.get()) : NamePatterns.ALL);
        if (RefusalCode.NONE == code)
        {
            byId.put(id, session);
        }

        openings.add(new Opening(session, request.correlationId(), code, nowNs + OPEN_TIMEOUT_NS));
    }

    private static boolean hasSpace(final Collection<ClientSession> sessions, final SessionRequest request)
    {
        int countOfSource = 0;
        int countOfMachine = 0;
        for (final ClientSession other : sessions)
        {
            countOfSource += other.sourceId == request.sourceId() && other.isRemote == request.isRemote() ? 1 : 0;
            countOfMachine += ClientShares.isSameMachine(request.endpointOrEmpty(), other.endpoint) ? 1 : 0;
        }

        return countOfSource < ClientShares.SESSIONS_PER_SOURCE_MAX &&
            ClientShares.admits(SESSION_COUNT_MAX, sessions.size(), countOfMachine);
    }

    /** Sends pending responses and outcomes to the clients whose streams have connected or are able to accept them again. */
    public int step(final long nowNs)
    {
        return (openings.isEmpty() ? 0 : stepOpenings(nowNs)) + (backPressured.isEmpty() ? 0 : sendUnsentOutcomes(nowNs));
    }

    private int sendUnsentOutcomes(final long nowNs)
    {
        int work = 0;
        for (int i = backPressured.size() - 1; i >= 0; i--)
        {
            final ClientSession session = backPressured.get(i);
            work += session.isClosed() ? 0 : session.unsentOutcomes.send(session, publisher, nowNs);
            if (session.isClosed() || session.unsentOutcomes.isEmpty())
            {
                backPressured.remove(i);
            }
        }

        return work;
    }

    private int stepOpenings(final long nowNs)
    {
        int work = 0;
        for (int i = openings.size() - 1; i >= 0; i--)
        {
            final Opening opening = openings.get(i);
            final ClientSession session = opening.session;
            final boolean isSent = !session.isClosed() && publisher.sessionOpened(
                session.stream, opening.code, opening.correlationId, session.id, session.clientId, config);

            if (isSent || session.isClosed() || nowNs - opening.deadlineNs > 0)
            {
                openings.remove(i);
                work++;
                if (!isSent || RefusalCode.NONE != opening.code)
                {
                    close(session);
                }
            }
        }

        return work;
    }

    void close(final ClientSession session)
    {
        byId.remove(session.id);
        session.close();
        onClosed.accept(session.id);
    }

    /**
     * Closes the sessions of a lost source. A local and a remote source may have the same id, because each machine assigns its
     * ids independently.
     */
    public void onSourceLost(final int sourceId, final boolean isRemote)
    {
        for (final ClientSession session : new ArrayList<>(byId.values()))
        {
            if (session.sourceId == sourceId && session.isRemote == isRemote)
            {
                close(session);
            }
        }
    }

    /**
     * Disconnects a client that has not read its outcomes for too long, because it blocks the outcomes of other clients.
     *
     * @return true if the client was disconnected.
     */
    boolean disconnectIfStuck(final ClientSession session, final long nowNs)
    {
        if (!session.isStuck)
        {
            session.isStuck = true;
            session.stuckSinceNs = nowNs;
        }

        if (nowNs - session.stuckSinceNs <= STUCK_CLIENT_TIMEOUT_NS)
        {
            return false;
        }

        errorHandler.onError(new ReplicationException("client " + session.name + " has not read its outcomes for " +
            STUCK_CLIENT_TIMEOUT_NS / 1_000_000_000L + " s, and has been disconnected", null));
        close(session);

        return true;
    }

    /**
     * Sends a response that those of other clients are queued behind.
     *
     * @return false under back pressure, until the client has been disconnected for not reading.
     */
    public boolean sendOrDisconnect(
        final ClientSession session, final DirectBuffer buffer, final int offset, final int length, final long nowNs)
    {
        if (session.stream.offer(buffer, offset, length))
        {
            session.isStuck = false;
            return true;
        }

        return !session.stream.isConnected() || disconnectIfStuck(session, nowNs);
    }

    public void closeAll(final boolean shouldNotify)
    {
        for (final ClientSession session : new ArrayList<>(byId.values()))
        {
            // Otherwise the media driver may have died and the stream may be closed.
            if (shouldNotify && session.stream.isConnected())
            {
                publisher.sessionClosed(session, RefusalCode.CLOSING);
            }

            close(session);
        }
    }

    /**
     * Sends a REFUSED or UNKNOWN outcome, or buffers it if the client's stream is back pressured. A client is disconnected if its
     * buffered outcomes would exceed its window.
     */
    void sendNotDurable(
        final ClientSession session,
        final OutcomeKind kind,
        final RefusalCode code,
        final long marketId,
        final long clientSequence,
        final long nowNs)
    {
        if (RefusalCode.UNKNOWN_MARKET != code)
        {
            session.countRefusal(marketId); // Not for unknown markets, or a client could fill the map with arbitrary ids.
        }

        if (OutcomeKind.REFUSED == kind)
        {
            refusedCount++;
            refusedCounts[code.value()]++;
        }

        if (session.isClosed() || (session.unsentOutcomes.isEmpty() &&
            publisher.notDurable(session, kind, code, marketId, clientSequence, nowNs)))
        {
            return;
        }

        if (session.unsentOutcomes.size() >= config.clientWindowMax())
        {
            close(session);

            return;
        }

        if (session.unsentOutcomes.isEmpty())
        {
            backPressured.add(session);
        }

        session.unsentOutcomes.add(kind, code, marketId, clientSequence);
    }

    void forgetMarket(final long marketId)
    {
        for (final ClientSession session : byId.values())
        {
            if (session.knowsClosedMarkets && ClientSession.NOT_OPENED != session.incarnation(marketId))
            {
                publisher.noMarket(session, RefusalCode.UNKNOWN_MARKET, 0, marketId); // If this is lost, its next append says so.
            }
            session.forgetMarket(marketId);
        }
    }

    int windowMax()
    {
        return config.clientWindowMax();
    }
}
