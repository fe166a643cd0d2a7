package io.belay.replication.term;

import io.belay.replication.MarketDefinition;
import io.belay.replication.internal.markets.MarketListService;
import io.belay.transport.OutboundStream;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2LongHashMap;

/**
 * The owner agent's view of the cluster's nodes: their names, the streams to them, and which are unresponsive or shutting down.
 */
public final class PeerNodes
{
    private final int selfNodeId;
    private final Int2ObjectHashMap<String> names = new Int2ObjectHashMap<>();
    private final Int2ObjectHashMap<String> sites = new Int2ObjectHashMap<>();
    private final Int2ObjectHashMap<PeerPublisher> publishers = new Int2ObjectHashMap<>();
    private final Int2ObjectHashMap<PeerPublisher> removed = new Int2ObjectHashMap<>();
    private int[] otherNodeIds = {};
    /** Null if the node has no market list. */
    MarketListService marketList;
    final OwnerLivenessTracker liveness = new OwnerLivenessTracker(0);
    final RestartInquiry restartInquiry = new RestartInquiry(this);
    /** The time of the last notice from each node that is shutting down or has a full disk. */
    final Long2LongHashMap shutdownNoticeNs = new Long2LongHashMap(0);

    public PeerNodes(final int selfNodeId)
    {
        this.selfNodeId = selfNodeId;
    }

    public void add(final int nodeId, final String name)
    {
        names.put(nodeId, name);
    }

    public void setSite(final int nodeId, final String site)
    {
        sites.put(nodeId, site);
    }

    boolean isAtLocalSite(final int nodeId)
    {
        return sites.getOrDefault(nodeId, "").equals(sites.getOrDefault(selfNodeId, ""));
    }

    boolean areAtSameSite(final int nodeId, final int otherNodeId)
    {
        return sites.getOrDefault(nodeId, "").equals(sites.getOrDefault(otherNodeId, ""));
    }

    public void connect(final int nodeId, final OutboundStream stream)
    {
        publishers.put(nodeId, new PeerPublisher(selfNodeId, nodeId, stream));
        onPeersChanged();
    }

    void remove(final int nodeId)
    {
        names.remove(nodeId);
        final PeerPublisher publisher = publishers.remove(nodeId);
        if (null != publisher) // A reload may have failed before it opened the stream.
        {
            removed.put(nodeId, publisher);
        }
        restartInquiry.onResponse(nodeId);
        onPeersChanged();
    }

    boolean isRemoved(final int nodeId)
    {
        return removed.containsKey(nodeId);
    }

    /** Undoes any removal of a node. */
    void restore(final int nodeId)
    {
        if (removed.containsKey(nodeId))
        {
            publishers.put(nodeId, removed.remove(nodeId));
            onPeersChanged();
        }
    }

    private void onPeersChanged()
    {
        otherNodeIds = publishers.keySet().stream().mapToInt(Integer::intValue).sorted().toArray();
        if (null != marketList)
        {
            marketList.setPeers(otherNodeIds);
        }
    }

    /** Returns the publisher to another node, or null if the node is this one or is not configured. */
    PeerPublisher publisher(final int nodeId)
    {
        return publishers.get(nodeId);
    }

    boolean isShuttingDown(final int nodeId)
    {
        return shutdownNoticeNs.containsKey(nodeId);
    }

    /** Returns whether the cluster has a node other than this one and the given one. */
    boolean hasPeerOtherThan(final int nodeId)
    {
        return publishers.size() > (publishers.containsKey(nodeId) ? 1 : 0);
    }

    /**
     * Requests the replica status of a market from the other nodes.
     *
     * @param requestId   the request id, which the responses repeat.
     * @param skippedNodeId a node to skip, or {@link MarketDefinition#NOBODY}.
     * @return whether every request was sent.
     */
    boolean requestStatusFromPeers(final long requestId, final long marketId, final int skippedNodeId)
    {
        boolean areAllSent = true;
        for (final PeerPublisher publisher : publishers.values())
        {
            areAllSent &= skippedNodeId == publisher.nodeId() || publisher.statusRequest(requestId, marketId);
        }

        return areAllSent;
    }

    /** Returns the ids of all other nodes in ascending order. The caller must not change them. */
    int[] otherNodeIds()
    {
        return otherNodeIds;
    }

    String name(final int nodeId)
    {
        final String name = names.get(nodeId);

        return null == name ? "" : name;
    }

    /** Describes a node for messages, by name if it is configured and otherwise by id. */
    String describe(final int nodeId)
    {
        return names.containsKey(nodeId) ? "node '" + names.get(nodeId) + "'" : "node " + nodeId;
    }

    /** Returns the error message for an unknown node name. */
    String notConfigured(final String name)
    {
        return "node '" + name + "' is not configured here; the configured nodes are " +
            String.join(", ", names.values().stream().sorted().toList()) + ". Add the node to this node's configuration file, " +
            "and run 'belay config reload'";
    }

    /** Returns the id of a node, or {@link MarketDefinition#NOBODY} if no node has that name. */
    int idOf(final String name)
    {
        for (final Int2ObjectHashMap<String>.EntryIterator i = names.entrySet().iterator(); i.hasNext();)
        {
            i.next();
            if (i.getValue().equals(name))
            {
                return i.getIntKey();
            }
        }

        return MarketDefinition.NOBODY;
    }
}
