package io.belay.replication.term;

import io.belay.journal.SnapshotHead;
import io.belay.replication.client.PendingAppends;
import io.belay.replication.internal.follower.FollowerReport;
import io.belay.replication.log.MarketLog;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;

import java.util.concurrent.TimeUnit;

/** The periodic work of an owner whose market has followers: it summarises deleted entries, and replaces a slow standby. */
final class FollowerDuties
{
    /** If the cause is the load or the network, a new standby is just as slow, and every change pauses appends. */
    private static final long SLOW_SWAP_INTERVAL_NS = TimeUnit.MINUTES.toNanos(10);

    private final OwnerMarket market;
    private final OwnerNode node;
    private final PeerNodes nodes;
    private final StandbyLagMonitor standbyLag;
    private long nextSlowSwapNs;

    FollowerDuties(final OwnerMarket market, final OwnerNode node, final PeerNodes nodes)
    {
        this.market = market;
        this.node = node;
        this.nodes = nodes;
        standbyLag = new StandbyLagMonitor(node.config().replicaTimeoutNs());
        nextSlowSwapNs = node.nanoTime();
    }

    void doPeriodicWork(final long nowNs)
    {
        if (OwnerState.LIVE == market.state() || OwnerState.REPAIRING == market.state())
        {
            for (final FollowerReport report : market.sharedState().followerReports())
            {
                summariseDeletedEntries(report);
            }
        }

        if (OwnerState.LIVE != market.state() || 2 != market.w() || market.ownerChangeRunner.isBusy())
        {
            standbyLag.reset();
        }
        else if (isStandbySlow(nowNs) && market.definition.changesAutomatically() && nowNs - nextSlowSwapNs >= 0)
        {
            replaceSlowStandby(nowNs);
        }
    }

    /** Only this thread has the deduplication table that a summary needs. */
    private void summariseDeletedEntries(final FollowerReport report)
    {
        final FollowerReport.Gap gap = report.takeGap();
        final MarketLog log = market.log();
        if (null != gap && gap.position() <= market.quorum.committedPosition() &&
            (FollowerReport.UNKNOWN_TXID != gap.txid() || gap.position() == log.lastPosition()))
        {
            final long txid = FollowerReport.UNKNOWN_TXID == gap.txid() ? log.lastTxid() : gap.txid();
            report.setDeletedEntriesSummary(
                SnapshotHead.ofEntries(log.history(), gap.position(), txid, market.local().journalId));
        }
    }

    private boolean isStandbySlow(final long nowNs)
    {
        final PendingAppends pending = market.clients.outcomes.pending();
        final long ackedPosition = market.quorum.standby().slot().ackedPosition;
        final long lagNs = pending.ageAfterNs(ackedPosition, nowNs) - pending.ageAfterNs(market.local().ackedPosition, nowNs);

        return standbyLag.sample(
            lagNs - node.timeoutExtensionNs(lagNs, nowNs), ackedPosition, market.log().lastPosition(), nowNs);
    }

    private void replaceSlowStandby(final long nowNs)
    {
        final FollowerReport follower = market.selector.bestFollower(market.standbyNodeId());
        if (null != follower && follower.isCaughtUp(nowNs))
        {
            nextSlowSwapNs = nowNs + SLOW_SWAP_INTERVAL_NS;
            market.report("standby " + nodes.name(market.standbyNodeId()) + " is slow, and is replaced by follower " +
                nodes.name(follower.nodeId()) + "; check its disk and network", null);
            node.events.onSlowStandby(market.log().marketId());
            market.ownerChangeRunner.begin(StandbyAssignment.automatic(market, node, nodes, follower.nodeId()));
        }
    }
}
