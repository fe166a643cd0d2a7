package io.belay.replication.term;

import org.agrona.collections.IntHashSet;

/**
 * Asks the other nodes for forced promotions before a restarted owner resumes its markets. One request covers all markets, and a
 * node responds after it has sent its notices. The wait is bounded, because a spare may be down for a long time.
 */
final class RestartInquiry
{
    static final long REQUEST_ID = 10;
    static final long TIMEOUT_NS = 500_000_000L;

    private final PeerNodes nodes;
    private final IntHashSet awaitedNodeIds = new IntHashSet();
    private boolean hasStarted;
    private long deadlineNs;

    RestartInquiry(final PeerNodes nodes)
    {
        this.nodes = nodes;
    }

    /** In a cluster of two nodes there is nobody to ask but the standby, which the owner contacts anyway. */
    void enable()
    {
        final int[] nodeIds = nodes.otherNodeIds();
        for (int i = 0; i < nodeIds.length && nodeIds.length > 1; i++)
        {
            awaitedNodeIds.add(nodeIds[i]);
        }
    }

    boolean isPending()
    {
        return !awaitedNodeIds.isEmpty();
    }

    /** Sends and repeats the requests. Called several times per heartbeat interval. */
    void poll(final long nowNs)
    {
        if (!isPending())
        {
            return;
        }

        deadlineNs = hasStarted ? deadlineNs : nowNs + TIMEOUT_NS;
        hasStarted = true;
        if (nowNs - deadlineNs >= 0)
        {
            awaitedNodeIds.clear();
        }

        for (final IntHashSet.IntIterator i = awaitedNodeIds.iterator(); i.hasNext();)
        {
            nodes.publisher(i.nextValue()).statusRequest(REQUEST_ID, GracefulShutdown.ALL_MARKETS);
        }
    }

    void onResponse(final int nodeId)
    {
        awaitedNodeIds.remove(nodeId);
    }
}
