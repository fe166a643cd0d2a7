package io.belay.node.runtime;

import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;

import io.belay.node.status.SecondTimer;
import io.belay.replication.log.ClearableErrorHandler;
import io.belay.replication.log.Notice;
import io.belay.replication.log.ReplicationException;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Detects, on a standby, which other nodes have stopped sending heartbeats. Aeron would report a killed owner only after the
 * owner's media driver has timed it out, which takes ten seconds. Confined to the journal agent's thread.
 */
final class OwnerLivenessMonitor
{
    /** The maximum time counted between two polls. A longer gap means that this node was paused, or that its disk was slow. */
    private static final long STEP_NS_MAX = 2 * GaugedAgent.INTERVAL_NS;

    private final IntUnaryOperator heartbeatCounts;
    private final IntPredicate isStopped;
    private final SecondTimer second;
    private final long timeoutNs;
    private final ClearableErrorHandler errorHandler;
    private final Int2ObjectHashMap<Owner> owners = new Int2ObjectHashMap<>();
    private long lastPollNs;

    private static final class Owner
    {
        private final String name;
        private int heartbeatCount;
        private long sinceHeartbeatNs;
        private boolean isReported;

        Owner(final String name)
        {
            this.name = name;
        }
    }

    /**
     * Creates the monitor.
     *
     * @param heartbeatCounts  returns the number of heartbeats received from a node, given its id.
     * @param isStopped    returns whether a node has announced its shutdown, given its id.
     * @param second       supplies the current time.
     * @param timeoutNs    the time without a heartbeat after which a node is considered unresponsive.
     * @param errorHandler notified once when a node becomes unresponsive, and once when it recovers.
     */
    OwnerLivenessMonitor(
        final IntUnaryOperator heartbeatCounts,
        final IntPredicate isStopped,
        final SecondTimer second,
        final long timeoutNs,
        final ClearableErrorHandler errorHandler)
    {
        this.isStopped = isStopped;
        this.heartbeatCounts = heartbeatCounts;
        this.second = second;
        this.timeoutNs = timeoutNs;
        this.errorHandler = errorHandler;
        lastPollNs = second.nowNs();
    }

    /** Adds a node to monitor. Call this before the agent starts. */
    void add(final int nodeId, final String name)
    {
        owners.putIfAbsent(nodeId, new Owner(name));
    }

    /** Updates the time since each node's last heartbeat. Call this before refreshing the gauges of the markets. */
    void poll()
    {
        final long elapsedNs = Math.min(second.nowNs() - lastPollNs, STEP_NS_MAX);
        lastPollNs = second.nowNs();
        for (final Int2ObjectHashMap<Owner>.EntryIterator i = owners.entrySet().iterator(); i.hasNext();)
        {
            i.next();
            final Owner owner = i.getValue();
            final int heartbeatCount = heartbeatCounts.applyAsInt(i.getIntKey());
            if (heartbeatCount != owner.heartbeatCount)
            {
                owner.heartbeatCount = heartbeatCount;
                owner.sinceHeartbeatNs = 0;
                if (owner.isReported)
                {
                    owner.isReported = false;
                    errorHandler.onCleared(unresponsiveError(owner), "owner " + owner.name + " is reachable now");
                }
            }
            else
            {
                owner.sinceHeartbeatNs += elapsedNs;
            }
        }
    }

    /** Returns the number of heartbeats received from a node, regardless of the markets that they listed. */
    int heartbeatCount(final int nodeId)
    {
        return heartbeatCounts.applyAsInt(nodeId);
    }

    /** Returns whether a node has sent a heartbeat within the timeout. Reports nothing. */
    boolean responds(final int nodeId)
    {
        final Owner owner = owners.get(nodeId);

        return null != owner && 0 != owner.heartbeatCount && owner.sinceHeartbeatNs < timeoutNs;
    }

    /** Returns whether a market's owner is unresponsive, and reports this the first time. */
    boolean isUnresponsive(final int nodeId)
    {
        final Owner owner = owners.get(nodeId);
        final boolean isUnresponsive = null != owner && owner.sinceHeartbeatNs >= timeoutNs;
        if (isUnresponsive && !owner.isReported)
        {
            owner.isReported = true;
            // An owner that has never sent a heartbeat may simply not have been started yet.
            final boolean isExpected = 0 == owner.heartbeatCount || isStopped.test(nodeId);
            errorHandler.onError(isExpected ? new Notice(unresponsiveError(owner).getMessage()) : unresponsiveError(owner));
        }

        return isUnresponsive;
    }

    private static ReplicationException unresponsiveError(final Owner owner)
    {
        return new ReplicationException("owner " + owner.name + " is unresponsive", null);
    }
}
