package io.belay.replication.client;

import java.util.ArrayList;
import java.util.List;

/**
 * A set of sessions that have opened one market. Closed sessions are removed lazily, so a session need not know which sets
 * contain it.
 */
final class MarketSessions
{
    private final List<ClientSession> sessions = new ArrayList<>();

    void add(final ClientSession session)
    {
        if (!sessions.contains(session))
        {
            sessions.removeIf(ClientSession::isClosed);
            sessions.add(session);
        }
    }

    /** Returns whether any of the sessions is still open. */
    boolean hasOpenSession()
    {
        while (!sessions.isEmpty() && sessions.get(sessions.size() - 1).isClosed())
        {
            sessions.remove(sessions.size() - 1);
        }

        return !sessions.isEmpty();
    }
}
