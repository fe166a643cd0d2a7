package io.belay.node.runtime;

import java.io.PrintStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.aeron.Aeron;
import io.aeron.exceptions.AeronException;
import io.belay.node.NodeConfig;
import io.belay.node.NodeCounters;
import io.belay.node.NodeFailure;
import io.belay.node.NodeRefusedException;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.DriverClients;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.agrona.concurrent.status.CountersReader;

import static java.lang.System.Logger.Level.WARNING;

/**
 * Detects another node on the same media driver that has this node's id or name. Two such nodes would receive each other's
 * appends and acknowledgements, so the later one refuses to start.
 * <p>
 * Each node registers its counters before it looks for those of others, so if two nodes start concurrently, the later one sees
 * the earlier one. The counters of a killed node remain until the driver times it out, by default after 10 s. If that node
 * previously ran in the same directory, it must be dead, because this node holds the journal lock. Its Aeron client is then
 * closed immediately. For any other node, the check waits until the node either sends a heartbeat or is timed out.
 */
public final class DuplicateNodeCheck
{
    private static final long POLL_INTERVAL_MS = 10;
    private static final long LOG_AFTER_NS = TimeUnit.SECONDS.toNanos(1);

    /** The time to wait in addition to the driver's client liveness timeout. */
    private static final long GRACE_NS = TimeUnit.SECONDS.toNanos(5);

    private final Aeron aeron;
    private final CountersReader counters;
    private final DriverClients clients;
    private final NodeConfig.NodeAddress self;
    private final long instance;
    private final long waitNs;
    private final System.Logger log;
    private final Runnable heartbeat;
    private final IdleStrategy idleStrategy = new SleepingMillisIdleStrategy(POLL_INTERVAL_MS);

    /** A conflicting node: a description for messages, and the last heartbeat time of its Aeron client. */
    private record Duplicate(String description, long heartbeatMs)
    {
    }

    public DuplicateNodeCheck(
        final Aeron aeron,
        final NodeConfig.NodeAddress self,
        final long instance,
        final System.Logger log,
        final Runnable heartbeat)
    {
        this.aeron = aeron;
        counters = aeron.countersReader();
        clients = new DriverClients(aeron);
        this.self = self;
        this.instance = instance;
        this.log = log;
        this.heartbeat = heartbeat;
        waitNs = aeron.context().interServiceTimeoutNs() + GRACE_NS;
    }

    /** The signature of release 0.3.0, which logs on the calling thread. */
    public DuplicateNodeCheck(
        final Aeron aeron,
        final NodeConfig.NodeAddress self,
        final long instance,
        final PrintStream err,
        final Runnable heartbeat)
    {
        this(aeron, self, instance, Loggers.printingTo(err), heartbeat);
    }

    /**
     * Blocks until no other node with this node's id or name is registered with the driver.
     *
     * @param predecessor       the instance of the dead node that previously ran in the same directory.
     * @param ownRegistrationId the registration id of one of this node's counters.
     * @throws NodeRefusedException if a conflicting node is running.
     */
    public void awaitNoDuplicate(final long predecessor, final long ownRegistrationId)
    {
        final Map<Long, Duplicate> earlier = find(predecessor, ownRegistrationId);
        final long startNs = System.nanoTime();
        boolean isLogged = false;
        while (!earlier.isEmpty())
        {
            if (aeron.isClosed()) // Its counters are about to be unmapped.
            {
                throw new AeronException("the media driver was lost while waiting for it to time out another node");
            }

            final long waitedNs = System.nanoTime() - startNs;
            checkDuplicates(earlier, waitedNs);
            if (!earlier.isEmpty() && !isLogged && waitedNs > LOG_AFTER_NS)
            {
                isLogged = true;
                log.log(WARNING, earlier.values().iterator().next().description +
                    " is registered with this media driver but unresponsive: waiting for the driver to time it out");
            }

            heartbeat.run();
            idleStrategy.idle(0);
        }
    }

    private void checkDuplicates(final Map<Long, Duplicate> earlier, final long waitedNs)
    {
        for (final Iterator<Map.Entry<Long, Duplicate>> others = earlier.entrySet().iterator(); others.hasNext();)
        {
            final Map.Entry<Long, Duplicate> other = others.next();
            final long heartbeatMs = clients.heartbeatMs(other.getKey());
            if (DriverClients.NO_CLIENT == heartbeatMs)
            {
                others.remove();
            }
            else if (heartbeatMs != other.getValue().heartbeatMs || waitedNs > waitNs)
            {
                throw new NodeRefusedException(NodeFailure.Kind.NOT_USABLE, other.getValue().description +
                    " is already running on this media driver with another belay.dir; nodes that share a driver need distinct " +
                    "ids and names, and each node may run only once", null);
            }
        }
    }

    /**
     * Returns the conflicting nodes that registered earlier, by Aeron client id. Closes and omits the dead predecessor's client.
     */
    private Map<Long, Duplicate> find(final long predecessor, final long ownRegistrationId)
    {
        final Map<Long, Duplicate> earlier = new HashMap<>();
        final Set<Long> visitedClients = new HashSet<>();
        counters.forEach((counterId, typeId, key, label) ->
        {
            final long clientId = counters.getCounterOwnerId(counterId);
            if (NodeCounters.NODE_TYPE_ID != typeId || instance == NodeCounters.instance(key) ||
                counters.getCounterRegistrationId(counterId) > ownRegistrationId || !visitedClients.add(clientId))
            {
                return;
            }

            final int id = NodeCounters.nodeId(key);
            final String name = NodeCounters.nodeName(key);
            if (id == self.id() && predecessor == NodeCounters.instance(key))
            {
                clients.closeDeadClient(clientId);
            }
            else if (id == self.id() || self.name().equals(name))
            {
                earlier.put(clientId, new Duplicate(
                    "node " + name + " with id " + id, clients.heartbeatMs(clientId)));
            }
        });

        return earlier;
    }
}
