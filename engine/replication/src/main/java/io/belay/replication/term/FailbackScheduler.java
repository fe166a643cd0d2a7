package io.belay.replication.term;

import java.util.List;

import io.belay.replication.MarketDefinition;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.wal.HandoverCode;

/**
 * Hands back the markets that this node took over during another node's graceful shutdown, once that node is their standby again.
 * A restart thus leaves the placement unchanged, and clients that can reach only one node find their markets there.
 * <p>
 * Pending failbacks are kept in memory, so they end when this node stops. An operator's hand-over in the meantime cancels a
 * market's failback. The markets of a state machine wait for its replica at that node.
 */
final class FailbackScheduler
{
    /** The time that a term must be live before a failback, so that clients and the restarted node have settled. */
    private static final long SETTLE_NS = 1_000_000_000L;
    private static final long CHECK_INTERVAL_NS = 50_000_000L;

    private final OwnerNode node;
    private final PeerNodes nodes;
    private final List<OwnerMarket> markets;
    private final MachinePlacement machines;
    private long nextNs;

    FailbackScheduler(
        final OwnerNode node, final PeerNodes nodes, final List<OwnerMarket> markets, final MachinePlacement machines)
    {
        this.machines = machines;
        this.node = node;
        this.nodes = nodes;
        this.markets = markets;
        nextNs = node.nanoTime();
    }

    /**
     * Starts the failbacks that are due, and returns their number.
     *
     * @param countMax the maximum number of hand-overs to start.
     */
    int startDueFailbacks(final int countMax, final long nowNs)
    {
        if (nowNs - nextNs < 0)
        {
            return 0;
        }

        nextNs = nowNs + CHECK_INTERVAL_NS;
        int count = 0;
        for (int i = markets.size() - 1; i >= 0 && count < countMax; i--)
        {
            final OwnerMarket market = markets.get(i);
            final int failbackNodeId = market.ownerChangeRunner.failbackNodeId();
            if (MarketDefinition.NOBODY != failbackNodeId && isDue(market, failbackNodeId, nowNs))
            {
                // Only one attempt, because each one pauses appends.
                market.ownerChangeRunner.failBackTo(MarketDefinition.NOBODY);
                market.ownerChangeRunner.begin(
                    new Handover(market, node, nodes, null, nodes.publisher(failbackNodeId), node.nextSession()));
                count++;
            }
            else if (MarketDefinition.NOBODY != failbackNodeId && isSwapDue(market, failbackNodeId, nowNs) &&
                market.ownerChangeRunner.tryBeginFailbackSwap())
            {
                market.ownerChangeRunner.begin(StandbyAssignment.automatic(market, node, nodes, failbackNodeId));
                count++;
            }
        }

        return count;
    }

    private boolean isDue(final OwnerMarket market, final int failbackNodeId, final long nowNs)
    {
        return OwnerState.LIVE == market.state() && nowNs - market.termStateMachine.establishedNs() >= SETTLE_NS &&
            null == machines.findUnready(market, failbackNodeId) &&
            !nodes.isShuttingDown(failbackNodeId) && HandoverCode.ACCEPTED == Handover.checkPreconditions(market, failbackNodeId);
    }

    /** A follower has replaced the node while it was down, so it returns as a follower, and must first become the standby. */
    private boolean isSwapDue(final OwnerMarket market, final int failbackNodeId, final long nowNs)
    {
        return OwnerState.LIVE == market.state() && 2 == market.w() && failbackNodeId != market.standbyNodeId() &&
            !market.ownerChangeRunner.isBusy() && nowNs - market.termStateMachine.establishedNs() >= SETTLE_NS &&
            market.selector.isCaughtUp(failbackNodeId) && null == machines.findUnready(market, failbackNodeId);
    }
}
