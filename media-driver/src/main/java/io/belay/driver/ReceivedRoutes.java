package io.belay.driver;

import io.belay.wake.Sleeper;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Records in one thread's {@link Sleeper} which streams have received data, so that their readers are woken.
 */
final class ReceivedRoutes
{
    private final Long2ObjectHashMap<Sleeper.Route> routes = new Long2ObjectHashMap<>();

    void onReceived(final Sleeper sleeper, final int sessionId, final int streamId)
    {
        final long key = Hashing.compoundKey(sessionId, streamId);
        Sleeper.Route route = routes.get(key);
        if (null == route)
        {
            route = Sleeper.Route.fromNetwork(sessionId, streamId);
            routes.put(key, route);
        }

        sleeper.wrote(route);
    }
}
