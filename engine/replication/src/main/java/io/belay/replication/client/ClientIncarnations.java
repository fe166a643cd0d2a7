package io.belay.replication.client;

import io.belay.journal.ClientWindows;
import io.belay.replication.log.MarketLog;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.RefusalCode;
import io.belay.wire.Epoch;
import io.belay.wire.Incarnation;

/**
 * Assigns and fences the incarnation numbers of one market's clients. Each client process receives a number when it opens the
 * market. Invariant: once an incarnation has appended, no lower incarnation of the same client may append.
 * <p>
 * Assigning a number writes no entry, so a process that opens the market without appending needs no quorum. The ClientSession
 * entry is written with the first append.
 * <p>
 * Numbers are assigned only while the market is live, because an owner that is still recovering its log, or is partitioned, may
 * be unaware of higher numbers. A process that opens the market earlier receives its number when the market becomes live.
 */
public final class ClientIncarnations
{
    /** No owner can be this many epochs ahead of this one, so an incarnation number beyond the limit was never assigned. */
    private static final long EPOCHS_AHEAD_MAX = 1 << 26;
    /**
     * Time allowed for a client to connect to a node. That takes tens of milliseconds in a process that has not connected for a
     * long time.
     */
    private static final long CONNECT_NS = 60_000_000L;
    /** The correlation id of an unsolicited response. */
    private static final long UNSOLICITED = 0;

    private final ServedMarket market;
    private final MarketLog log;
    private final CeilingWait ceiling;
    private final ClientSessions sessions;
    private final MarketSessions openSessions = new MarketSessions();
    private long lastAssigned;
    private boolean hasPendingNotifications;

    ClientIncarnations(
        final ServedMarket market, final MarketLog log, final CeilingWait ceiling, final ClientSessions sessions)
    {
        this.market = market;
        this.log = log;
        this.ceiling = ceiling;
        this.sessions = sessions;
    }

    /**
     * Opens the market for a session, with the incarnation that the client claims, or with a new one if it claims 0. Returns
     * false if the response is back pressured.
     */
    boolean open(final ClientSession session, final long correlationId, final long claimed)
    {
        if (!market.isOwner())
        {
            return respond(session, RefusalCode.NOT_OWNER, correlationId, claimed);
        }

        final boolean isLive = OwnerState.LIVE == market.state();
        final long known = Math.max(0, session.incarnation(log.marketId()));
        if (0 != claimed)
        {
            final long current = log.history().clients().incarnation(session.clientId);
            final boolean isReplaced = isLive && claimed < current && current != known;

            if (isReplaced)
            {
                return respond(session, RefusalCode.CLIENT_REPLACED, correlationId, claimed);
            }

            if (known < claimed)
            {
                fenceEarlierSessions(session, claimed);
            }

            return notifyClient(session, correlationId, Math.max(claimed, known));
        }

        return assign(session, correlationId, 0 == known && isLive ? next(session.clientId) : known);
    }

    /**
     * Assigns numbers to the sessions that opened the market before it was live. They must receive lower numbers than sessions
     * that open it later: a later one may be the successor of a dead process whose last appends are still in transit.
     */
    public void onLive()
    {
        hasPendingNotifications = false;
        for (final ClientSession session : sessions.inOrder())
        {
            hasPendingNotifications |= 0 == session.incarnation(log.marketId()) &&
                !assign(session, UNSOLICITED, next(session.clientId));
        }
    }

    /**
     * Announces the next owner to all clients that have opened the market, so that they connect to it before appends are paused.
     *
     * @return the time by which all of those clients should have connected.
     */
    public long announceNextOwner(final int nodeId, final String nodeName, final long nowNs)
    {
        long readyNs = nowNs;
        for (final ClientSession session : sessions.all())
        {
            final long number = session.incarnation(log.marketId());
            if (number > 0 && !session.isConnectingTo(nodeId, nowNs) && sessions.publisher().marketOpened(
                session, RefusalCode.NONE, UNSOLICITED, market, log, number, nodeId, nodeName))
            {
                session.onNextOwnerAnnounced(nodeId, nowNs);
            }

            final long connectedNs = session.connectingSinceNs() + CONNECT_NS;
            readyNs = number > 0 && connectedNs - readyNs > 0 && session.isConnectingTo(nodeId, nowNs) ? connectedNs : readyNs;
        }

        return readyNs;
    }

    /** Returns whether any connected client has opened the market at this node. */
    public boolean isOpen()
    {
        return openSessions.hasOpenSession();
    }

    /** Retries the notifications of {@link #onLive} that were back pressured. Called periodically. */
    public void doPeriodicWork()
    {
        if (hasPendingNotifications && OwnerState.LIVE == market.state())
        {
            onLive();
        }
    }

    private boolean assign(final ClientSession session, final long correlationId, final long number)
    {
        final boolean isNotified = notifyClient(session, correlationId, number);
        lastAssigned = isNotified ? Math.max(lastAssigned, number) : lastAssigned;

        return isNotified;
    }

    private boolean notifyClient(final ClientSession session, final long correlationId, final long number)
    {
        if (!respond(session, RefusalCode.NONE, correlationId, number) && session.stream.isConnected())
        {
            return false;
        }

        session.incarnation(log.marketId(), number);
        openSessions.add(session);

        return true;
    }

    /**
     * Fences the other sessions of the same incarnation. A process uses one session per node, and appends that are still in
     * transit on an earlier session must not be written after those of the new session.
     */
    private void fenceEarlierSessions(final ClientSession session, final long number)
    {
        for (final ClientSession other : sessions.all())
        {
            if (other != session && other.clientId == session.clientId && number == other.incarnation(log.marketId()))
            {
                other.fence(log.marketId());
            }
        }
    }

    private boolean respond(
        final ClientSession session, final RefusalCode code, final long correlationId, final long incarnation)
    {
        return sessions.publisher().marketOpened(
            session, code, correlationId, market, log, incarnation);
    }

    private long next(final long clientId)
    {
        final long next = Math.max(lastAssigned + 1, log.history().clients().nextIncarnation(clientId));

        return Math.max(next, Incarnation.first(market.epoch()));
    }

    /**
     * Checks whether an incarnation may append, and writes its ClientSession entry before its first append.
     *
     * @param claimed    the incarnation that the client claims, or 0 if it has none yet.
     * @param otherRefusal the refusal to return if the incarnation itself is acceptable, or null.
     * @return null if the append may proceed; otherwise the reason for refusing it, or {@link RefusalCode#NULL_VAL} if the caller
     *         must try again later.
     */
    RefusalCode admit(
        final ClientSession session, final long claimed, final RefusalCode otherRefusal, final long nowNs)
    {
        if (session.isFenced(log.marketId()))
        {
            return RefusalCode.CLIENT_REPLACED;
        }

        long incarnation = claimed;
        if (0 == claimed)
        {
            final long known = session.incarnation(log.marketId());
            if (0 == known && !assign(session, UNSOLICITED, next(session.clientId)))
            {
                return RefusalCode.NULL_VAL;
            }

            incarnation = ClientSession.NOT_OPENED == known ? 0 : session.incarnation(log.marketId());
        }

        final ClientWindows clients = log.history().clients();
        final long current = clients.incarnation(session.clientId);
        final boolean isOlder = incarnation < current;
        // Otherwise two owners have each assigned this process a number.
        if (isOlder && current != session.incarnation(log.marketId()))
        {
            return RefusalCode.CLIENT_REPLACED;
        }

        if (RefusalCode.SEQUENCE_USED == otherRefusal && ClientSession.NOT_OPENED != session.incarnation(log.marketId()) &&
            !notifyClient(session, UNSOLICITED, session.incarnation(log.marketId())))
        {
            return RefusalCode.NULL_VAL; // The client must learn its last used sequence before the refusal.
        }

        if (null != otherRefusal)
        {
            return otherRefusal;
        }

        return isOlder || incarnation == current ? null : writeSessionEntry(session, incarnation, clients, nowNs);
    }

    /**
     * Returns whether the frame last found in the deduplication table may have been appended by the session's process. The
     * process may have two numbers, assigned by different owners.
     */
    boolean isFoundFrameFrom(final ClientSession session, final long claimed)
    {
        final long author = log.history().clients().foundIncarnation();

        return session.isNewClient || author == claimed || author == Math.max(0, session.incarnation(log.marketId()));
    }

    private RefusalCode writeSessionEntry(
        final ClientSession session, final long incarnation, final ClientWindows clients, final long nowNs)
    {
        if (incarnation > lastAssigned &&
            Epoch.counter(incarnation) - Epoch.counter(market.epoch()) > EPOCHS_AHEAD_MAX)
        {
            return RefusalCode.BAD_REQUEST;
        }

        // The entry adds the client to the deduplication table, so an evicted client must not be accepted as a new one.
        final boolean isNew = session.isNewClient && incarnation >= clients.nextIncarnation(session.clientId);
        if (clients.isForgetful() && !isNew && !clients.isKnown(session.clientId))
        {
            return RefusalCode.CLIENT_FORGOTTEN;
        }

        return switch (log.clientSession(session.clientId, incarnation))
        {
            case WRITTEN -> null;
            case BACK_PRESSURED -> RefusalCode.NULL_VAL;
            case CLOCK_CEILING -> ceiling.await(nowNs);
        };
    }
}
