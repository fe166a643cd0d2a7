package io.belay.replication.term;

import org.agrona.collections.Int2IntHashMap;

/**
 * Tracks how long each owner has been unresponsive. Time is counted in local liveness checks (ticks) rather than by a clock, so
 * that a pause of this process does not make other nodes appear dead.
 */
final class SilentOwners
{
    private static final int NEVER = Integer.MIN_VALUE;

    private final Int2IntHashMap heardLooks = new Int2IntHashMap(NEVER);
    private final Int2IntHashMap askedLooks = new Int2IntHashMap(NEVER);
    private int look;

    void look()
    {
        look++;
    }

    /** Records a heartbeat or a probe response from a node. */
    void hear(final int nodeId)
    {
        heardLooks.put(nodeId, look);
    }

    /** Returns whether a node has been heard from since this node started. */
    boolean wasHeard(final int nodeId)
    {
        return heardLooks.containsKey(nodeId);
    }

    /** Returns the ticks since a node was last heard from, or since this node started if it never was. */
    int looksSince(final int nodeId)
    {
        return look - (wasHeard(nodeId) ? heardLooks.get(nodeId) : 0);
    }

    /** Returns whether a node may be probed. True once per tick, however many markets the node owns. */
    boolean mayAsk(final int nodeId)
    {
        return look != askedLooks.put(nodeId, look);
    }
}
