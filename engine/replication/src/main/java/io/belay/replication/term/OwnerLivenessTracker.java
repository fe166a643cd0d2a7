package io.belay.replication.term;

import org.agrona.collections.Long2LongHashMap;

/**
 * Tracks how long each owner has been unresponsive. Time is counted in local liveness checks (ticks) rather than by a clock, so
 * that a pause of this process does not make other nodes appear dead.
 */
final class OwnerLivenessTracker
{
    private static final long NEVER = -1;

    private final Long2LongHashMap lastHeardTicks = new Long2LongHashMap(NEVER);
    private final Long2LongHashMap lastProbeTicks = new Long2LongHashMap(NEVER);
    private long tick;

    /** Creates a tracker for a node that has run for the given number of ticks. */
    OwnerLivenessTracker(final long elapsedTicks)
    {
        tick = elapsedTicks;
    }

    void tick()
    {
        tick++;
    }

    /** Records a heartbeat or a probe response from a node. */
    void onHeartbeat(final int nodeId)
    {
        lastHeardTicks.put(nodeId, tick);
    }

    /** Returns whether a node has been heard from since this node started. */
    boolean wasHeard(final int nodeId)
    {
        return lastHeardTicks.containsKey(nodeId);
    }

    /** Returns the ticks since a node was last heard from, or since this node started if it never was. */
    long ticksSinceHeard(final int nodeId)
    {
        return tick - (wasHeard(nodeId) ? lastHeardTicks.get(nodeId) : 0);
    }

    /** Returns whether a node may be probed. True once per tick, however many markets the node owns. */
    boolean tryBeginProbe(final int nodeId)
    {
        return tick != lastProbeTicks.put(nodeId, tick);
    }
}
