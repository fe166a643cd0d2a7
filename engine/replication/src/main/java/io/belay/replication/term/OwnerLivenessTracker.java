package io.belay.replication.term;

import org.agrona.collections.Int2IntHashMap;

/**
 * Tracks how long each owner has been unresponsive. Time is counted in local liveness checks (ticks) rather than by a clock, so
 * that a pause of this process does not make other nodes appear dead.
 */
final class OwnerLivenessTracker
{
    private static final int NEVER = Integer.MIN_VALUE;

    private final Int2IntHashMap lastHeardTicks = new Int2IntHashMap(NEVER);
    private final Int2IntHashMap lastProbeTicks = new Int2IntHashMap(NEVER);
    private int tick;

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
    int ticksSinceHeard(final int nodeId)
    {
        return tick - (wasHeard(nodeId) ? lastHeardTicks.get(nodeId) : 0);
    }

    /** Returns whether a node may be probed. True once per tick, however many markets the node owns. */
    boolean tryBeginProbe(final int nodeId)
    {
        return tick != lastProbeTicks.put(nodeId, tick);
    }
}
