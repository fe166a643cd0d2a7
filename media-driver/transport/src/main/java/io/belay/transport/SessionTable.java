package io.belay.transport;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

import io.belay.support.internal.log.Loggers;
import io.belay.transport.internal.ClientShares;
import org.agrona.collections.Long2ObjectHashMap;

import static java.lang.System.Logger.Level.DEBUG;

/**
 * The sessions of one server. A client includes an endpoint in its request, and the server opens a stream to it for the replies.
 * The table limits the number of such streams, validates the endpoints, and closes the sessions of inactive clients. A rejected
 * client gets no reply, and retries its request.
 * <p>
 * Not thread-safe. Only opening a session allocates.
 *
 * @param <S> the server's session type.
 */
public final class SessionTable<S extends ServerSession> implements AutoCloseable
{
    private final int sessionsMax;
    private final long timeoutNs;
    private final BiConsumer<String, RuntimeException> onBadEndpoint;
    private final List<S> sessions = new ArrayList<>();
    private final Long2ObjectHashMap<S> byId = new Long2ObjectHashMap<>();

    /** Creates a table that logs unusable endpoints at DEBUG. */
    public SessionTable(final int sessionsMax, final long timeoutNs)
    {
        this(sessionsMax, timeoutNs, (reason, cause) -> Loggers.of(SessionTable.class).log(DEBUG, "a client " + reason, cause));
    }

    /**
     * Creates an empty table.
     *
     * @param sessionsMax   the number of sessions beyond which clients are rejected, unless their machine has few;
     *                      see {@link ClientShares}.
     * @param timeoutNs     the period of inactivity after which a session expires.
     * @param onBadEndpoint receives the reason that an endpoint was rejected, worded to follow the client's name; and the
     *                      exception if the stream could not be opened, or else null.
     */
    public SessionTable(final int sessionsMax, final long timeoutNs, final BiConsumer<String, RuntimeException> onBadEndpoint)
    {
        this.sessionsMax = sessionsMax;
        this.timeoutNs = timeoutNs;
        this.onBadEndpoint = onBadEndpoint;
    }

    /** Returns the session that was opened with this id, or null. */
    public S find(final long id)
    {
        return byId.get(id);
    }

    /** Returns the newest session that replies to this endpoint, or null. */
    public S find(final String endpoint)
    {
        for (int i = sessions.size() - 1; i >= 0; i--)
        {
            if (endpoint.equals(sessions.get(i).endpoint))
            {
                return sessions.get(i);
            }
        }

        return null;
    }

    /**
     * Records a request in a protocol without session ids, and opens a session if the endpoint has none.
     *
     * @param opener creates the session and its stream from the endpoint. It runs within this call, so it may use
     *               {@link InboundStream#replyChannel}.
     * @return the session, or null if the client is refused.
     */
    public S findOrOpen(final String endpoint, final long nowNs, final Function<String, S> opener)
    {
        final S known = find(endpoint);
        if (null == known)
        {
            return add(endpoint, false, nowNs, opener);
        }

        known.onReceived(nowNs);

        return known;
    }

    /**
     * Opens a session with an id that is not in use.
     *
     * @param isLocal whether the request arrived over IPC. Such a client must have an empty endpoint, and all others an address.
     * @param opener  as in {@link #findOrOpen}.
     * @return the session, or null if the client is refused.
     */
    public S open(final long id, final String endpoint, final boolean isLocal, final long nowNs, final Function<String, S> opener)
    {
        assert !byId.containsKey(id) : "session " + id + " is already open";
        final S session = add(endpoint, isLocal, nowNs, opener);
        if (null != session)
        {
            session.id = id;
            byId.put(id, session);
        }

        return session;
    }

    /**
     * Like {@link #open}, but also refuses a client that has opened too many sessions through one request stream.
     *
     * @param sourceId the source of the request.
     */
    public S openFrom(final int sourceId, final long id, final String endpoint, final boolean isLocal, final long nowNs,
        final Function<String, S> opener)
    {
        final long count = sessions.stream()
            .filter((other) -> sourceId == other.requestSourceId && isLocal == other.endpoint.isEmpty()).count();
        final S session = count < ClientShares.SESSIONS_PER_SOURCE_MAX ? open(id, endpoint, isLocal, nowNs, opener) : null;
        if (null != session)
        {
            session.requestSourceId = sourceId;
        }

        return session;
    }

    /** Returns the number of sessions that reply to the same machine as an endpoint. */
    public long countOfMachine(final String endpoint)
    {
        return sessions.stream().filter((session) -> ClientShares.isSameMachine(endpoint, session.endpoint)).count();
    }

    private S add(final String endpoint, final boolean isLocal, final long nowNs, final Function<String, S> opener)
    {
        // A host name would make the driver wait for the name service, and other text could inject channel parameters.
        if (!(isLocal ? endpoint.isEmpty() : HostAddress.isNumeric(endpoint)))
        {
            onBadEndpoint.accept("requests replies at '" + endpoint + "', which is not a valid address", null);
            return null;
        }

        if (sessions.size() >= sessionsMax && !ClientShares.admits(sessionsMax, sessions.size(), countOfMachine(endpoint)))
        {
            return null;
        }

        try
        {
            final S session = opener.apply(endpoint);
            session.endpoint = endpoint;
            session.onReceived(nowNs);
            sessions.add(session);

            return session;
        }
        catch (final RuntimeException ex)
        {
            // Do not propagate. The next poll would deliver the same request again, and no other client would be served.
            onBadEndpoint.accept("cannot be sent replies at '" + endpoint + "': " + ex, ex);
            return null;
        }
    }

    /** Returns the number of sessions. */
    public int size()
    {
        return sessions.size();
    }

    /** Returns a session by its index; the oldest is at 0. */
    public S get(final int index)
    {
        return sessions.get(index);
    }

    /** Closes the sessions that have {@linkplain ServerSession#isExpired expired}. */
    public void expire(final long nowNs)
    {
        for (int i = sessions.size() - 1; i >= 0; i--)
        {
            final S session = sessions.get(i);
            if (session.isExpired(nowNs, nowNs - session.lastReceivedNs() >= timeoutNs))
            {
                remove(session);
            }
        }
    }

    /** Removes and closes a session immediately. */
    public void remove(final S session)
    {
        sessions.remove(session);
        byId.remove(session.id);
        session.close();
    }

    /** Closes all sessions. */
    @Override
    public void close()
    {
        sessions.forEach(ServerSession::close);
        sessions.clear();
        byId.clear();
    }
}
