package io.belay.replication.term;

import io.belay.replication.MarketDefinition;
import io.belay.replication.log.OwnerNode;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Collects the replica status of all other nodes before a forced promotion. A former replica may still have entries that both
 * current replicas have lost.
 */
final class Holdings
{
    private static final long ANSWER_NS = 500_000_000L;
    private static final long ASK_AGAIN_NS = 50_000_000L;

    private final PlacedMarket market;
    private final int selfNodeId;
    private final PeerNodes nodes;
    private final long inquiry;
    private final int[] others;
    private final Int2ObjectHashMap<Holding> answers = new Int2ObjectHashMap<>();
    private final long endNs;
    private long nextNs;

    Holdings(final PlacedMarket market, final OwnerNode node, final PeerNodes nodes)
    {
        this.market = market;
        this.nodes = nodes;
        selfNodeId = node.id();
        inquiry = node.nextSession();
        others = nodes.others();
        nextNs = node.nanoTime();
        endNs = nextNs + ANSWER_NS;
    }

    /** Returns whether all nodes have responded or the timeout has expired. Until then, sends and repeats the requests. */
    boolean areKnown(final long nowNs)
    {
        final boolean areKnown = answers.size() == others.length || nowNs - endNs >= 0;
        if (!areKnown && nowNs - nextNs >= 0)
        {
            nextNs = nowNs + ASK_AGAIN_NS;
            nodes.askHoldings(inquiry, market.log().marketId(), MarketDefinition.NOBODY);
        }

        return areKnown;
    }

    void onAnswer(final long answered, final Holding holding)
    {
        if (answered == inquiry)
        {
            answers.put(holding.nodeId(), holding);
        }
    }

    /** Returns the status of the node that is furthest ahead, or null if no node is ahead of this one. */
    Holding most()
    {
        Holding most = own();
        for (final Holding holding : answers.values())
        {
            most = holding.isMoreThan(most) ? holding : most;
        }

        return selfNodeId == most.nodeId() ? null : most;
    }

    private Holding own()
    {
        return Holding.of(selfNodeId, market.place());
    }

    /** Describes each node's status for the operator. */
    @Override
    public String toString()
    {
        final StringBuilder words = new StringBuilder("this node has ").append(own());
        for (final int nodeId : others)
        {
            final Holding holding = answers.get(nodeId);
            words.append(", '").append(nodes.name(nodeId)).append("' ")
                .append(null == holding ? "does not respond" : holding);
        }

        return words.toString();
    }
}
