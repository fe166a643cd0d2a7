package io.belay.replication.client;

import io.belay.replication.log.OwnerNode;
import io.belay.sbe.client.AppendBatchDecoder;
import io.belay.sbe.client.OutcomeKind;
import io.belay.sbe.client.RefusalCode;
import io.belay.wire.Features;
import io.belay.wire.MarketId;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.function.Consumer;

/**
 * Handles the requests of clients: opening sessions and markets, and appending.
 */
public final class ClientRequests
{
    private final OwnerNode node;
    private final ClientSessions sessions;
    private final Consumer<String> onInvalidRequest;
    private final Long2ObjectHashMap<ClientMarket> markets = new Long2ObjectHashMap<>();
    private final AppendQueues queues = new AppendQueues(this::drain);
    private boolean isCollecting;

    public ClientRequests(final OwnerNode node, final ClientSessions sessions, final Consumer<String> onInvalidRequest)
    {
        this.node = node;
        this.sessions = sessions;
        this.onInvalidRequest = onInvalidRequest;
    }

    public void add(final long marketId, final ClientMarket market)
    {
        markets.put(marketId, market);
    }

    public void remove(final long marketId)
    {
        markets.remove(marketId);
        sessions.forgetMarket(marketId);
    }

    /**
     * Returns the session of a request, or reports an error and returns null if the session is unknown. No response can be sent
     * in that case, so the client ends the request as UNKNOWN.
     */
    public ClientSession session(final long sessionId)
    {
        final ClientSession session = sessions.get(sessionId);
        if (null == session)
        {
            onInvalidRequest.accept(
                "a client used an unknown session: the session was closed, or was opened before this node restarted");
        }

        return session;
    }

    /**
     * Opens a session. A failure is only reported, so that an unreachable client cannot stop the node; that client receives no
     * response and times out.
     *
     * @param refusal the reason for refusing the session, or {@link RefusalCode#NONE}.
     */
    public void onOpenSession(final SessionRequest request, final RefusalCode refusal)
    {
        try
        {
            sessions.open(request, refusal, node.nanoTime());
        }
        catch (final RuntimeException ex)
        {
            node.report("client " + request.shortName() + " was rejected, because this node cannot respond to it: " +
                ex.getMessage(), ex);
        }
    }

    /**
     * Opens a market for a session. Returns false if the response is back pressured, in which case the message must be delivered
     * again.
     */
    public boolean onOpenMarket(
        final long sessionId,
        final long correlationId,
        final long marketId,
        final long incarnation,
        final String name)
    {
        final ClientSession session = session(sessionId);
        if (null == session)
        {
            return true;
        }

        if (MarketId.NONE == marketId && Features.PROBE_NAME.equals(name))
        {
            return isHandled(session, sessions.publisher().features(session));
        }

        if (!session.markets().matches(name))
        {
            return isHandled(session, sessions.publisher().noMarket(session, RefusalCode.FORBIDDEN, correlationId, marketId));
        }

        final ClientMarket market = markets.get(marketId);
        if (null == market || !name.equals(market.market.name()))
        {
            return isHandled(session, sessions.publisher().noMarket(session,
                null == market ? RefusalCode.UNKNOWN_MARKET : RefusalCode.BAD_REQUEST, correlationId, marketId));
        }

        market.outcomes.earlyAcks().onMarketOpened(session);

        return isHandled(session, market.incarnations.open(session, correlationId, incarnation));
    }

    private static boolean isHandled(final ClientSession session, final boolean isSent)
    {
        return isSent || !session.stream.isConnected();
    }

    /** Queues or admits an append. Returns false if the message must be delivered again. */
    public boolean onAppend(final long sessionId, final long marketId, final Append append)
    {
        final ClientSession session = session(sessionId);
        if (null == session)
        {
            return true;
        }

        append.session = session;
        if (Attempt.FIRST != append.attempt || append.length > AppendQueue.FRAME_LENGTH_MAX)
        {
            return flush(session.sourceId) && admit(marketId, append, node.nanoTime());
        }

        final AppendQueue queue = queues.queueFor(session, AppendRun.HEADER_LENGTH + append.length);
        if (null != queue)
        {
            queue.add(marketId, append);
        }

        return null != queue;
    }

    /** Queues a valid batch whose payloads are in the given range. Returns false if the message must be delivered again. */
    public boolean onAppendBatch(final AppendBatchDecoder batch, final int offset, final int length)
    {
        final ClientSession session = session(batch.clientSession());
        final AppendQueue queue = null == session ? null : queues.queueFor(session, length);
        if (null != queue)
        {
            queue.add(session, batch, offset, length);
        }

        return null == session || null != queue;
    }

    /** Admits the queued appends of a source, which its next request must not overtake. Returns false if some must wait. */
    public boolean flush(final int sourceId)
    {
        return queues.flush(sourceId);
    }

    /** Sets whether {@link #admitQueued} leaves the newest appends queued, so that the next poll can extend their batch. */
    public void setCollecting(final boolean isEnabled)
    {
        isCollecting = isEnabled;
    }

    /** Admits all queued appends that need not wait, and returns the amount of work done. */
    public int admitQueued()
    {
        return queues.drainAll(isCollecting);
    }

    private int drain(final AppendQueue queue)
    {
        final long nowNs = node.nanoTime();
        int work = 0;
        while (!queue.isEmpty())
        {
            final AppendRun run = queue.first();
            if (0 == run.count || run.first.session.isClosed())
            {
                queue.removeFirst();
            }
            else if (admitSome(run, nowNs))
            {
                work++;
            }
            else
            {
                break;
            }
        }

        return work;
    }

    /**
     * Admits the first appends of a run as a batch if they are new and can be written immediately, and otherwise only the first
     * append. Returns false if that append must wait.
     */
    private boolean admitSome(final AppendRun run, final long nowNs)
    {
        final ClientMarket market = run.count > 1 ? markets.get(run.marketId) : null;
        if (null != market && run.first.session.mayUse(run.marketId, market) &&
            market.admission.appendBatch(run, node.config(), nowNs))
        {
            return true;
        }

        final boolean isDecided = admit(run.marketId, run.first, nowNs);
        if (isDecided)
        {
            run.removeFirst();
        }

        return isDecided;
    }

    private boolean admit(final long marketId, final Append append, final long nowNs)
    {
        final ClientSession session = append.session;
        append.arrivalNs = nowNs;
        final RefusalCode refusal = append(marketId, append, nowNs);
        if (RefusalCode.NULL_VAL == refusal)
        {
            return false;
        }

        if (null != refusal)
        {
            sessions.sendNotDurable(session, OutcomeKind.REFUSED, refusal, marketId, append.clientSequence, nowNs);
        }

        return true;
    }

    private RefusalCode append(final long marketId, final Append append, final long nowNs)
    {
        final ClientMarket market = markets.get(marketId);
        if (null == market)
        {
            return RefusalCode.UNKNOWN_MARKET;
        }

        if (!append.session.mayUse(marketId, market))
        {
            return RefusalCode.FORBIDDEN;
        }

        if (append.length > node.config().frameLengthMax())
        {
            return RefusalCode.FRAME_TOO_LONG;
        }

        return append.session.inFlight(marketId) >= node.config().clientWindowMax() ?
            market.admission.windowFullCode(nowNs) : market.admission.append(append, nowNs);
    }

    /**
     * Records the features of a session. An unknown session is not an error: the message responds to one from the node, so it can
     * race with the closing of the session.
     */
    public void onFeatures(final long sessionId, final long features)
    {
        final ClientSession session = sessions.get(sessionId);
        if (null != session)
        {
            session.knowsClosedMarkets = Features.has(features, Features.MARKET_CLOSED);
            session.usesBatches = Features.has(features, Features.APPEND_BATCH);
            session.acceptsRanges = session.usesBatches || Features.has(features, Features.OUTCOME_RANGE);
        }
    }

    public void onHeldRequest(final long sessionId)
    {
        final ClientSession session = session(sessionId);
        if (null != session)
        {
            session.wantsEarlyAcks = true;
        }
    }

    public void onCloseSession(final long sessionId)
    {
        final ClientSession session = sessions.get(sessionId);
        if (null != session)
        {
            sessions.publisher().sessionClosed(session, RefusalCode.NONE);
            sessions.close(session);
        }
    }
}
