package io.belay.replication.term;

import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.internal.markets.ListedMarket;
import io.belay.replication.internal.markets.OwnerDirectory;
import io.belay.replication.log.OwnerNode;
import org.agrona.DirectBuffer;

import java.util.List;

/** Shows the owner agent's markets and nodes to the market list. */
record MarketDirectory(OwnerMarkets all, OwnerNode node, PeerNodes nodes, OwnerLinks links) implements OwnerDirectory
{
    @Override
    public ListedMarket market(final long marketId)
    {
        final OwnerMarket market = all.get(marketId);

        return null == market ? null : market.listing;
    }

    @Override
    public List<ListedMarket> markets()
    {
        return all.all().stream().<ListedMarket>map((market) -> market.listing).toList();
    }

    @Override
    public String nodeName(final int nodeId)
    {
        return nodes.name(nodeId);
    }

    @Override
    public boolean isReachable(final int nodeId)
    {
        return null != links.to(nodeId) && links.to(nodeId).isAlive();
    }

    @Override
    public boolean hasMarketList(final int nodeId)
    {
        return null != links.to(nodeId) && links.to(nodeId).hasMarketList();
    }

    @Override
    public boolean send(final int nodeId, final DirectBuffer buffer, final int length)
    {
        return null != nodes.publisher(nodeId) && nodes.publisher(nodeId).send(buffer, length);
    }

    @Override
    public void report(final String text)
    {
        node.report(text, null);
    }
}
