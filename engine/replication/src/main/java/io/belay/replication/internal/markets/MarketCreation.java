package io.belay.replication.internal.markets;

import io.belay.journal.internal.markets.MarketRecord;

import java.util.List;
import java.util.function.Consumer;

/** Creates markets at their configured owner. A market that exists and is open counts as created. */
final class MarketCreation extends MarketChange
{
    MarketCreation(final MarketListService service, final List<MarketRecord> markets, final long timeoutNs)
    {
        super(service, markets, timeoutNs);
    }

    private boolean isNew(final MarketRecord market)
    {
        return null == recordOf(market) && null == directory.market(market.marketId());
    }

    @Override
    String refusalOf(final MarketRecord market)
    {
        final MarketRecord known = recordOf(market);
        if (null != known && !known.isOpen())
        {
            return known.isConflicting() ? MarketCommands.CONFLICT :
                "it has been " + (known.isDeleted() ? "deleted" : "closed") + ", and a name is never reused; add a suffix";
        }

        final ListedMarket listed = directory.market(market.marketId());
        if (null != listed && 0 == listed.originJournalId())
        {
            return requireOwner(market); // Only the owner can tell whether a market that has no epoch here accepts appends.
        }

        return !isNew(market) || service.self.nodeId() == market.ownerNodeId() ? null :
            "only its configured owner creates it; run the command at node '" + directory.nodeName(market.ownerNodeId()) +
            "', or configure another owner on every machine and run 'belay config reload'";
    }

    @Override
    String pollObstacle(final long nowNs)
    {
        final String obstacle = firstOf((market) -> isNew(market) ? obstacleAt(market.standbyNodeId()) : null);
        if (null != obstacle)
        {
            return obstacle + ", or configure another standby and run 'belay config reload'";
        }

        final int count = records().size();
        if (count > service.host.freeCount())
        {
            return describeLimit(service.self.nodeId(), service.host.freeCount(), count);
        }

        return service.peers.stream().filter((peer) -> count > 0 && null == obstacleAt(peer.nodeId) && count > peer.freeCount())
            .map((peer) -> describeLimit(peer.nodeId, peer.freeCount(), count)).findFirst().orElse(null);
    }

    private String describeLimit(final int nodeId, final int freeCount, final int count)
    {
        return "node " + directory.nodeName(nodeId) + " has space for " + Math.max(0, freeCount) + " more markets, but needs " +
            count + ": delete markets, or raise belay.markets.max and restart it";
    }

    @Override
    List<MarketRecord> records()
    {
        return markets.stream().filter(this::isNew).toList();
    }

    @Override
    void submit(final Consumer<String> onEnd)
    {
        service.store.submitCreated(records(), onEnd);
    }

    @Override
    String pollEffect(final MarketRecord market)
    {
        final ListedMarket listed = directory.market(market.marketId());
        if (null == listed)
        {
            return "it does not run on this node; see 'belay status'";
        }

        return listed.isLive() || !listed.isOwner() ? null : listed.problem();
    }
}
