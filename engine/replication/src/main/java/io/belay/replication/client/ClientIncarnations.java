package io.belay.replication.client;

import io.belay.journal.ClientWindows;
import io.belay.replication.log.MarketLog;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.RefusalCode;
import io.belay.wire.Epoch;
import io.belay.wire.Incarnation;

/**
 * The lives of the clients of one market, as their owner tells them apart: each process gets a number when it opens the
 * market, and once it has appended, no life of its client with a lower number may.
 * <p>
 * A number is made without an entry, so that who only looks needs no quorum. The entry comes with the first append. Only a
 * live market gives numbers: an owner that still asks what it has lost, or that is cut off, may not know of higher ones.
 * Who opens it before gets its number when it is live.
 */
public final class ClientIncarnations
{
    /** No owner's epochs get that far ahead of another's without it: such a number was never given. */
    private static final long EPOCHS_AHEAD_MAX = 1 << 26;
    /** A new connection takes some tens of milliseconds, in a process that has made none for long. */
    private static final long CONNECT_NS = 60_000_000L;
    /** Of an answer that nobody has asked for. */
    private static final long UNASKED = 0;

    private final ServedMarket market;
    private final MarketLog log;
    private final CeilingWait ceiling;
    private final ClientSessions sessions;
    private final Openers openers = new Openers();
    private long lastGiven;
    private boolean isAnyUntold;

    ClientIncarnations(
        final ServedMarket market, final MarketLog log, final CeilingWait ceiling, final ClientSessions sessions)
    {
        this.market = market;
        this.log = log;
        this.ceiling = ceiling;
        this.sessions = sessions;
    }

    /** A process opens the market, as the life that it states, or as a new one; false when the answer cannot be sent now. */
    boolean open(final ClientSession session, final long correlationId, final long stated)
    {
        if (!market.isOwner())
        {
            return answer(session, RefusalCode.NOT_OWNER, correlationId, stated);
        }

        final boolean isLive = OwnerState.LIVE == market.state();
        final long known = Math.max(0, session.life(log.marketId()));
        if (0 != stated)
        {
            final long present = log.history().clients().incarnation(session.clientId);
            final boolean isReplaced = isLive && stated < present && present != known;

            if (isReplaced)
            {
                return answer(session, RefusalCode.CLIENT_REPLACED, correlationId, stated);
            }

            if (known < stated)
            {
                leaveEarlierSessions(session, stated);
            }

            return tell(session, correlationId, Math.max(stated, known));
        }

        return give(session, correlationId, 0 == known && isLive ? next(session.clientId) : known);
    }

    /**
     * Who opened the market before it was live gets its number now, before anybody who opens it later: that one may be the
     * successor of a dead process, whose last appends are still to come.
     */
    public void onLive()
    {
        isAnyUntold = false;
        for (final ClientSession session : sessions.inOrder())
        {
            isAnyUntold |= 0 == session.life(log.marketId()) && !give(session, UNASKED, next(session.clientId));
        }
    }

    /**
     * Another node is about to own the market: whoever has opened it connects to that one now, and not when appends wait for it.
     *
     * @return when all of them had time to do so.
     */
    public long announce(final int nodeId, final String nodeName, final long nowNs)
    {
        long readyNs = nowNs;
        for (final ClientSession session : sessions.all())
        {
            final long number = session.life(log.marketId());
            if (number > 0 && !session.isConnectingTo(nodeId, nowNs) && sessions.publisher().marketOpened(
                session, RefusalCode.NONE, UNASKED, market, log, number, nodeId, nodeName))
            {
                session.connectsTo(nodeId, nowNs);
            }

            final long connectedNs = session.connectingSinceNs() + CONNECT_NS;
            readyNs = number > 0 && connectedNs - readyNs > 0 && session.isConnectingTo(nodeId, nowNs) ? connectedNs : readyNs;
        }

        return readyNs;
    }

    /** Whether a process has opened the market here, and is still connected. */
    public boolean isOpen()
    {
        return openers.isAny();
    }

    /** Now and then: whoever there was no room to tell. */
    public void beat()
    {
        if (isAnyUntold && OwnerState.LIVE == market.state())
        {
            onLive();
        }
    }

    private boolean give(final ClientSession session, final long correlationId, final long number)
    {
        final boolean isTold = tell(session, correlationId, number);
        lastGiven = isTold ? Math.max(lastGiven, number) : lastGiven;

        return isTold;
    }

    private boolean tell(final ClientSession session, final long correlationId, final long number)
    {
        if (!answer(session, RefusalCode.NONE, correlationId, number) && session.stream.isConnected())
        {
            return false;
        }

        session.life(log.marketId(), number);
        openers.add(session);

        return true;
    }

    /** A process has one session with a node: what an earlier one still brings must not come behind what it appends now. */
    private void leaveEarlierSessions(final ClientSession session, final long number)
    {
        for (final ClientSession other : sessions.all())
        {
            if (other != session && other.clientId == session.clientId && number == other.life(log.marketId()))
            {
                other.leave(log.marketId());
            }
        }
    }

    private boolean answer(
        final ClientSession session, final RefusalCode code, final long correlationId, final long incarnation)
    {
        return sessions.publisher().marketOpened(
            session, code, correlationId, market, log, incarnation);
    }

    private long next(final long clientId)
    {
        final long next = Math.max(lastGiven + 1, log.history().clients().nextIncarnation(clientId));

        return Math.max(next, Incarnation.first(market.epoch()));
    }

    /**
     * Lets a life of a client append, by an entry when it is the first time.
     *
     * @param stated    number of that life; 0 when the client knows none.
     * @param otherwise why the append is refused when its process may append, or null.
     * @return null when it may; otherwise why not: {@link RefusalCode#NULL_VAL} asks to try again later.
     */
    RefusalCode admit(
        final ClientSession session, final long stated, final RefusalCode otherwise, final long nowNs)
    {
        if (session.hasLeft(log.marketId()))
        {
            return RefusalCode.CLIENT_REPLACED;
        }

        long incarnation = stated;
        if (0 == stated)
        {
            final long known = session.life(log.marketId());
            if (0 == known && !give(session, UNASKED, next(session.clientId)))
            {
                return RefusalCode.NULL_VAL;
            }

            incarnation = ClientSession.NO_LIFE == known ? 0 : session.life(log.marketId());
        }

        final ClientWindows clients = log.history().clients();
        final long present = clients.incarnation(session.clientId);
        final boolean isOlder = incarnation < present;
        if (isOlder && present != session.life(log.marketId())) // Else two owners gave this process a number.
        {
            return RefusalCode.CLIENT_REPLACED;
        }

        if (RefusalCode.SEQUENCE_USED == otherwise && ClientSession.NO_LIFE != session.life(log.marketId()) &&
            !tell(session, UNASKED, session.life(log.marketId())))
        {
            return RefusalCode.NULL_VAL; // It must hear what is used before it hears that.
        }

        if (null != otherwise)
        {
            return otherwise;
        }

        return isOlder || incarnation == present ? null : enter(session, incarnation, clients, nowNs);
    }

    /** Whether the frame that was found last may be of the process of a session, which two owners may have given a number. */
    boolean isFoundOf(final ClientSession session, final long stated)
    {
        final long maker = log.history().clients().foundIncarnation();

        return session.isNewClient || maker == stated || maker == Math.max(0, session.life(log.marketId()));
    }

    private RefusalCode enter(
        final ClientSession session, final long incarnation, final ClientWindows clients, final long nowNs)
    {
        if (incarnation > lastGiven &&
            Epoch.counter(incarnation) - Epoch.counter(market.epoch()) > EPOCHS_AHEAD_MAX)
        {
            return RefusalCode.BAD_REQUEST;
        }

        // The entry makes a client known. One that was forgotten must not pass for a new one by it.
        final boolean isNew = session.isNewClient && incarnation >= clients.nextIncarnation(session.clientId);
        if (clients.isForgetful() && !isNew && !clients.isKnown(session.clientId))
        {
            return RefusalCode.CLIENT_FORGOTTEN;
        }

        return switch (log.clientSession(session.clientId, incarnation))
        {
            case WRITTEN -> null;
            case NO_ROOM -> RefusalCode.NULL_VAL;
            case CLOCK_CEILING -> ceiling.await(nowNs);
        };
    }
}
