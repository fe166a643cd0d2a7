package io.belay.replication.client;

import java.util.ArrayList;
import java.util.List;

/**
 * Sessions that have opened one market. Those that have ended are dropped when somebody asks, so a session need not know who
 * lists it.
 */
final class Openers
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

    /** Whether one of them is still there. */
    boolean isAny()
    {
        while (!sessions.isEmpty() && sessions.get(sessions.size() - 1).isClosed())
        {
            sessions.remove(sessions.size() - 1);
        }

        return !sessions.isEmpty();
    }
}
