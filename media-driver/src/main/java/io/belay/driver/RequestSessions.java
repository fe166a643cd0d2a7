package io.belay.driver;

import io.belay.driver.seal.Secret;
import io.belay.transport.internal.SessionIds;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2LongCounterMap;
import org.agrona.concurrent.NanoClock;

import java.nio.file.Path;
import java.util.function.IntPredicate;

/**
 * Records which secret opened each Aeron session on a request stream. Only the driver's receiver modifies the table, so it reads
 * without locking. Other threads must use {@link #findFromAnyThread}.
 */
final class RequestSessions
{
    /** Limits each client's share of the table. */
    static final int SESSIONS_PER_CLIENT_MAX = 4_096;

    private final Int2ObjectHashMap<Session> byId = new Int2ObjectHashMap<>();
    private final Long2LongCounterMap countByHolder = new Long2LongCounterMap(0);
    private final NanoClock clock;
    private final long timeoutNs;
    private final PublishedSenders senders;
    private final IntPredicate isActive = byId::containsKey;
    private long lastSweepNs;

    /** One stream of a client. It is listed under the ids of its two newest publications. */
    static final class Session
    {
        /** The secret of the latest datagram. A client may rotate its secret during a session. */
        private volatile Secret secret;
        private long lastReceivedNs;

        Secret secret()
        {
            return secret;
        }

        /**
         * Returns whether a secret has the same holder, or the same id. The id still matches after the role or name on the
         * secret's line has been edited.
         */
        boolean belongsTo(final Secret other)
        {
            final Secret current = secret;

            return current.holder() == other.holder() || current.id() == other.id();
        }

        /** Servers read a session's markets only once, so it cannot continue with other ones. */
        boolean hasMarketsOf(final Secret other)
        {
            return secret.markets().equals(other.markets());
        }
    }

    /**
     * Creates an empty table.
     *
     * @param timeoutNs the inactivity after which a session may be evicted; must exceed Aeron's image liveness timeout.
     */
    RequestSessions(final NanoClock clock, final long timeoutNs, final Path driverDirectory)
    {
        senders = new PublishedSenders(driverDirectory);
        this.clock = clock;
        this.timeoutNs = timeoutNs;
        lastSweepNs = clock.nanoTime();
    }

    /**
     * Records a datagram. Returns false if the session belongs to another holder, or if the client has too many sessions. After
     * the markets of its secret have changed, a session is refused until the servers have lost it.
     */
    @SuppressWarnings("ReferenceEquality") // Avoids a volatile write for each datagram.
    boolean claim(final int sessionId, final Secret secret)
    {
        final long nowNs = clock.nanoTime();
        if (nowNs - lastSweepNs >= timeoutNs)
        {
            sweep(nowNs);
        }

        final Session session = byId.get(sessionId);
        if (null == session)
        {
            return add(sessionId, secret, nowNs);
        }

        if (secret != session.secret)
        {
            if (!session.belongsTo(secret))
            {
                return false;
            }

            if (!session.hasMarketsOf(secret))
            {
                return nowNs - session.lastReceivedNs >= timeoutNs && add(sessionId, secret, nowNs);
            }

            session.secret = secret;
        }

        session.lastReceivedNs = nowNs;

        return true;
    }

    private synchronized boolean add(final int sessionId, final Secret secret, final long nowNs)
    {
        final int previousId = SessionIds.previous(sessionId);
        final Session previous = byId.get(previousId);
        final boolean isContinued = null != previous && previous.belongsTo(secret);
        if ((secret.isClient() && countByHolder.get(secret.holder()) >= SESSIONS_PER_CLIENT_MAX) ||
            (isContinued && !previous.hasMarketsOf(secret)) || !senders.add(sessionId, secret))
        {
            return false;
        }

        final Session session = isContinued ? previous : new Session();
        byId.remove(SessionIds.previous(previousId), session);
        session.secret = secret;
        session.lastReceivedNs = nowNs;
        byId.put(sessionId, session);
        countByHolder.incrementAndGet(secret.holder());

        return true;
    }

    private synchronized void sweep(final long nowNs)
    {
        lastSweepNs = nowNs;
        senders.sweep(isActive);
        countByHolder.clear();
        for (final Int2ObjectHashMap<Session>.ValueIterator all = byId.values().iterator(); all.hasNext();)
        {
            final Session session = all.next();
            if (nowNs - session.lastReceivedNs >= timeoutNs)
            {
                all.remove();
            }
            else
            {
                countByHolder.incrementAndGet(session.secret.holder());
            }
        }
    }

    /** Returns a session, or null if it is unknown. Only the driver's receiver may call this. */
    Session find(final int sessionId)
    {
        return byId.get(sessionId);
    }

    synchronized Session findFromAnyThread(final int sessionId)
    {
        return byId.get(sessionId);
    }
}
