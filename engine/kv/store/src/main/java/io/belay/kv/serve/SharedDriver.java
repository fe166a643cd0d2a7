package io.belay.kv.serve;

import io.belay.support.internal.log.Loggers;
import io.belay.transport.AeronStreams;

import java.util.IdentityHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * What the replicas of a process share of their media driver: one Aeron client, and a limited number of the slots through which
 * sleeping threads are woken. Thread-safe.
 */
final class SharedDriver
{
    /** A driver has 63 slots, and the nodes and the clients on the machine need theirs too. */
    static final int WAKE_SLOTS_MAX = 16;

    private static final long CONNECT_NS = TimeUnit.SECONDS.toNanos(1);

    /** One permit for each slot that a thread may still take. */
    final Semaphore wakeSlots = new Semaphore(WAKE_SLOTS_MAX);

    private final String directory;
    private final IdentityHashMap<AeronStreams, Integer> userCounts = new IdentityHashMap<>();
    private AeronStreams current;

    SharedDriver(final String directory)
    {
        this.directory = directory;
    }

    /**
     * Returns the Aeron client, which is replaced if it has lost its driver. The caller closes the streams that it opens, and
     * then calls {@link #release}.
     *
     * @throws TransportException if no media driver is running.
     */
    AeronStreams acquire()
    {
        final AeronStreams existing = share(null);
        if (null != existing)
        {
            return existing;
        }

        // Connect without the lock, so that the replicas wait for a missing driver at the same time.
        final AeronStreams created =
            AeronStreams.connect(directory, "belay-kv", CONNECT_NS, Loggers.debugHandler(SharedDriver.class));
        final AeronStreams shared = share(created);
        if (shared != created)
        {
            created.close();
        }

        return shared;
    }

    /** Adds a user to the current client if that still works, and otherwise to the replacement, which may be null. */
    private synchronized AeronStreams share(final AeronStreams replacement)
    {
        if (null == current || !current.isDriverAlive() || current.hasEnded())
        {
            current = replacement;
        }

        if (null != current)
        {
            userCounts.merge(current, 1, Integer::sum);
        }

        return current;
    }

    /** Closes a client once its last user has released it. */
    synchronized void release(final AeronStreams client)
    {
        if (0 == userCounts.merge(client, -1, Integer::sum))
        {
            userCounts.remove(client);
            current = client == current ? null : current;
            client.close();
        }
    }
}
