package io.belay.redis.store;

import io.belay.redis.keys.Key;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Keeps this gateway's other writes away from the keys that an operation has read, until it has committed. The store would detect
 * the conflict anyway, but an operation on a busy key would then be repeated without end. Not thread-safe.
 */
final class KeyReservations
{
    private final Set<Key> reserved = new HashSet<>();
    private final Map<Key, ArrayDeque<Lane>> waitersByKey = new HashMap<>();

    /** Returns whether one of the keys is reserved, and then queues the lane for that key. */
    boolean waitIfReserved(final Set<Key> keys, final Lane lane)
    {
        if (!reserved.isEmpty())
        {
            for (final Key key : keys)
            {
                if (reserved.contains(key))
                {
                    waitersByKey.computeIfAbsent(key, (_) -> new ArrayDeque<>()).add(lane);
                    return true;
                }
            }
        }

        return false;
    }

    void reserve(final Set<Key> keys)
    {
        reserved.addAll(keys);
    }

    /** Releases keys, and passes the lanes that wait for each to a handler, in order, until the handler reserves it again. */
    void release(final Set<Key> keys, final Consumer<Lane> handler)
    {
        keys.forEach(reserved::remove);
        for (final Key key : keys)
        {
            final ArrayDeque<Lane> waiters = waitersByKey.get(key);
            while (null != waiters && !waiters.isEmpty() && !reserved.contains(key))
            {
                handler.accept(waiters.remove());
            }

            if (null != waiters && waiters.isEmpty())
            {
                waitersByKey.remove(key, waiters);
            }
        }
    }
}
