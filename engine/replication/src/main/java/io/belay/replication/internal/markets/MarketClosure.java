package io.belay.replication.internal.markets;

import io.belay.journal.internal.markets.MarketRecord;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Closes markets at their current owner, and waits until their last txids are final. */
final class MarketClosure extends MarketChange
{
    /** A market may stop being live while the command waits for the others. */
    private final Map<String, Long> finalTxids = new HashMap<>();

    MarketClosure(final MarketListService service, final List<MarketRecord> markets, final long timeoutNs)
    {
        super(service, markets, timeoutNs);
    }

    @Override
    String refusalOf(final MarketRecord market)
    {
        return isDeleted(market) ? null : requireOwner(market);
    }

    @Override
    String pollObstacle(final long nowNs)
    {
        return firstOf((market) ->
        {
            final ListedMarket listed = directory.market(market.marketId());
            if (null == listed || (!listed.isLive() && null != recordOf(market) && 0 == listed.originJournalId()))
            {
                return null; // A market whose standby was lost during its creation could otherwise never be removed.
            }

            final String obstacle = obstacleAt(listed.standbyNodeId());

            return null != obstacle || listed.isLive() ? obstacle : listed.problem();
        });
    }

    @Override
    List<MarketRecord> records()
    {
        return advancedTo(MarketRecord.State.CLOSED);
    }

    @Override
    String pollEffect(final MarketRecord market)
    {
        if (isDeleted(market))
        {
            return null;
        }

        final long txid = directory.market(market.marketId()).pollFinalTxid();
        finalTxids.put(market.name(), txid);

        return ListedMarket.UNKNOWN_TXID != txid ? null :
            "this node refuses new appends, but the replicas have not confirmed the last txid";
    }

    @Override
    MarketResult describe()
    {
        return MarketResult.done(super.describe().rows().stream().map((row) -> new MarketResult.Row(row.name(), row.state(),
            row.owner(), row.standby(), finalTxids.getOrDefault(row.name(), row.lastTxid()), row.unconfirmed(), row.problem()))
            .toList());
    }
}
