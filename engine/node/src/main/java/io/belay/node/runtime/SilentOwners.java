package io.belay.node.runtime;

import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;

import io.belay.node.status.LastSecond;
import io.belay.replication.log.Notice;
import io.belay.replication.log.ReplicationException;
import io.belay.replication.log.TroubleHandler;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Which other nodes a standby has not heard for too long. Aeron tells it of an owner that was killed only when the driver
 * there has given that up, after ten seconds. Of the journal agent's thread.
 */
final class SilentOwners
{
    /** What passes between two looks counts as no more: this node was not run, or its disk was slow. */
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
     * @param heardCounts  how often a node was heard, by its id.
     * @param isStopped    whether a node has announced that it stops, by its id.
     * @param second       that tells the time.
     * @param timeoutNs    after which a node counts as silent.
     * @param errorHandler is told once a silence, and when that is over.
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

    /** Before the agent starts. */
    void add(final int nodeId, final String name)
    {
        owners.put(nodeId, new Owner(name));
    }

    /** Before the gauges of the markets. */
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
                    errorHandler.onEnd(silence(owner), "owner " + owner.name + " is heard now");
                }
            }
            else
            {
                owner.silenceNs += passedNs;
            }
        }
    }

    /** How often a node was heard, whatever it spoke of. */
    int heardCount(final int nodeId)
    {
        return heardCounts.applyAsInt(nodeId);
    }

    /** Whether a node from which a market is taken is silent. */
    boolean isMissed(final int nodeId)
    {
        final Owner owner = owners.get(nodeId);
        final boolean isMissed = null != owner && owner.silenceNs >= timeoutNs;
        if (isMissed && !owner.isTold)
        {
            owner.isTold = true;
            // An owner that was never heard may simply be started later than this node.
            final boolean isExpected = 0 == owner.heardCount || isStopped.test(nodeId);
            errorHandler.onError(isExpected ? new Notice(silence(owner).getMessage()) : silence(owner));
        }

        return isMissed;
    }

    private static ReplicationException silence(final Owner owner)
    {
        return new ReplicationException("owner " + owner.name + " is silent", null);
    }
}
