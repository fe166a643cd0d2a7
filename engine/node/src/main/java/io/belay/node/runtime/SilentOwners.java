package io.belay.node.runtime;

import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;

import io.belay.node.status.LastSecond;
import io.belay.replication.log.Notice;
import io.belay.replication.log.ReplicationException;
import io.belay.replication.log.TroubleHandler;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Detects, on a standby, which other nodes have stopped sending heartbeats. Aeron would report a killed owner only after the
 * owner's media driver has timed it out, which takes ten seconds. Confined to the journal agent's thread.
 */
final class SilentOwners
{
    /** The maximum time counted between two polls. A longer gap means that this node was paused, or that its disk was slow. */
    private static final long STEP_NS_MAX = 2 * GaugedAgent.INTERVAL_NS;

    private final IntUnaryOperator heardCounts;
    private final IntPredicate isStopped;
    private final LastSecond second;
    private final long timeoutNs;
    private final TroubleHandler errorHandler;
    private final Int2ObjectHashMap<Owner> owners = new Int2ObjectHashMap<>();
    private long lookNs;

    private static final class Owner
    {
        private final String name;
        private int heardCount;
        private long silenceNs;
        private boolean isTold;

        Owner(final String name)
        {
            this.name = name;
        }
    }

    /**
     * Creates the monitor.
     *
     * @param heardCounts  returns the number of heartbeats received from a node, given its id.
     * @param isStopped    returns whether a node has announced its shutdown, given its id.
     * @param second       supplies the current time.
     * @param timeoutNs    the time without a heartbeat after which a node is considered unresponsive.
     * @param errorHandler notified once when a node becomes unresponsive, and once when it recovers.
     */
    SilentOwners(
        final IntUnaryOperator heardCounts,
        final IntPredicate isStopped,
        final LastSecond second,
        final long timeoutNs,
        final TroubleHandler errorHandler)
    {
        this.isStopped = isStopped;
        this.heardCounts = heardCounts;
        this.second = second;
        this.timeoutNs = timeoutNs;
        this.errorHandler = errorHandler;
        lookNs = second.nowNs();
    }

    /** Adds a node to monitor. Call this before the agent starts. */
    void add(final int nodeId, final String name)
    {
        owners.put(nodeId, new Owner(name));
    }

    /** Updates the time since each node's last heartbeat. Call this before refreshing the gauges of the markets. */
    void look()
    {
        final long passedNs = Math.min(second.nowNs() - lookNs, STEP_NS_MAX);
        lookNs = second.nowNs();
        for (final Int2ObjectHashMap<Owner>.EntryIterator i = owners.entrySet().iterator(); i.hasNext();)
        {
            i.next();
            final Owner owner = i.getValue();
            final int heardCount = heardCounts.applyAsInt(i.getIntKey());
            if (heardCount != owner.heardCount)
            {
                owner.heardCount = heardCount;
                owner.silenceNs = 0;
                if (owner.isTold)
                {
                    owner.isTold = false;
                    errorHandler.onEnd(silence(owner), "owner " + owner.name + " is reachable now");
                }
            }
            else
            {
                owner.silenceNs += passedNs;
            }
        }
    }

    /** Returns the number of heartbeats received from a node, regardless of the markets that they listed. */
    int heardCount(final int nodeId)
    {
        return heardCounts.applyAsInt(nodeId);
    }

    /** Returns whether a market's owner is unresponsive, and reports this the first time. */
    boolean isMissed(final int nodeId)
    {
        final Owner owner = owners.get(nodeId);
        final boolean isMissed = null != owner && owner.silenceNs >= timeoutNs;
        if (isMissed && !owner.isTold)
        {
            owner.isTold = true;
            // An owner that has never sent a heartbeat may simply not have been started yet.
            final boolean isExpected = 0 == owner.heardCount || isStopped.test(nodeId);
            errorHandler.onError(isExpected ? new Notice(silence(owner).getMessage()) : silence(owner));
        }

        return isMissed;
    }

    private static ReplicationException silence(final Owner owner)
    {
        return new ReplicationException("owner " + owner.name + " is unresponsive", null);
    }
}
