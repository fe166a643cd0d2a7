package io.belay.driver;

import io.belay.wake.Sleeper;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Records in one thread's {@link Sleeper} which streams have received data, so that their readers are woken.
 */
final class ReceivedRoutes
{
    /** More than a driver has streams at a time. The table is emptied here, because it is not told when a stream ends. */
    static final int COUNT_MAX = 16_384;

    private final Long2ObjectHashMap<Sleeper.Route> routes = new Long2ObjectHashMap<>();

    void onReceived(final Sleeper sleeper, final int sessionId, final int streamId)
    {
        final long key = Hashing.compoundKey(sessionId, streamId);
        Sleeper.Route route = routes.get(key);
        if (null == route)
        {
            if (COUNT_MAX == routes.size())
            {
                routes.clear();
            }

            route = Sleeper.Route.fromNetwork(sessionId, streamId);
            routes.put(key, route);
        }

        sleeper.wrote(route);
    }

    int size()
    {
        return routes.size();
    }
}
