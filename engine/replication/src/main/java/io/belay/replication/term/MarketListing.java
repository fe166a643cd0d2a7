package io.belay.replication.term;

import io.belay.journal.CommonPoint;
import io.belay.journal.EpochChain;
import io.belay.journal.internal.markets.RehearsalMark;
import io.belay.replication.MarketDefinition;
import io.belay.replication.internal.markets.ListedMarket;
import io.belay.replication.log.MarketLog;
import io.belay.replication.log.OwnerState;
import io.belay.wire.Epoch;

import java.util.List;

/** Connects one market to the market list: it keeps a standby from joining without the record, and makes a close final. */
final class MarketListing implements ListedMarket
{
    private final OwnerMarket market;
    private final PeerNodes nodes;
    private long barrierEpoch = Epoch.NONE;
    private long barrierPosition;

    MarketListing(final OwnerMarket market, final PeerNodes nodes)
    {
        this.market = market;
        this.nodes = nodes;
    }

    boolean awaitsRecordAt(final int nodeId)
    {
        return null != nodes.marketList && nodes.marketList.awaitsRecord(marketId(), nodeId);
    }

    /** Returns whether the term has no standby, or one that has the same record as this node. */
    boolean isMergedWithStandby()
    {
        final int nodeId = market.term.standbyNodeId();

        return null == nodes.marketList || MarketDefinition.NOBODY == nodeId ||
            nodes.marketList.isMergedWith(marketId(), nodeId, market.replicas.standbyJournalId());
    }

    /**
     * The standby's confirmation is not enough, because it may have taken over and accepted appends before it stored the record.
     * An entry that is written after the confirmation, and then committed, shows that it had not.
     */
    @Override
    public long pollFinalTxid()
    {
        final MarketLog log = market.log();
        if (!isLive() || !market.clients.admission.isClosed() || !isMergedWithStandby())
        {
            return UNKNOWN_TXID;
        }

        if (barrierEpoch != log.epoch())
        {
            barrierEpoch = log.epoch();
            barrierPosition = log.lastPosition() + 1;
        }

        if (log.lastPosition() < barrierPosition && !market.ownerChangeRunner.isBusy())
        {
            log.awaitCeiling();
        }

        return market.quorum.committedPosition() >= barrierPosition && log.committedTxid() == log.lastTxid() ?
            log.lastTxid() : UNKNOWN_TXID;
    }

    @Override
    public void close()
    {
        market.clients.admission.close();
    }

    @Override
    public long marketId()
    {
        return market.definition.marketId();
    }

    @Override
    public String name()
    {
        return market.name();
    }

    @Override
    public boolean isOwner()
    {
        return market.isOwner();
    }

    @Override
    public boolean isLive()
    {
        return OwnerState.LIVE == market.reportedState();
    }

    @Override
    public String ownerName()
    {
        return market.ownerName();
    }

    @Override
    public int standbyNodeId()
    {
        return isOwner() ? market.term.partnerNodeId() : market.standbyNodeId();
    }

    @Override
    public List<Integer> memberNodeIds()
    {
        return market.definition.memberNodeIds();
    }

    @Override
    public long originJournalId()
    {
        return CommonPoint.origin(isOwner() ? market.log().chain() : market.sharedState().chain());
    }

    @Override
    public long recordedOrigin()
    {
        final EpochChain chain = isOwner() ? market.log().chain() : market.sharedState().chain();
        for (int i = chain.size() - 1; i > 0; i--)
        {
            if (RehearsalMark.isIn(chain.ownerJournalId(i)))
            {
                return chain.ownerJournalId(i);
            }
        }

        return CommonPoint.origin(chain);
    }

    @Override
    public long committedTxid()
    {
        return isOwner() ? market.log().committedTxid() : market.sharedState().watermarks().committedTxid();
    }

    @Override
    public String problem()
    {
        return !isOwner() || isLive() ? "" : market.problem().isEmpty() ? "it is waiting for its replicas" : market.problem();
    }
}
