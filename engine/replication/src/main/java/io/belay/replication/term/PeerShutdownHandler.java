package io.belay.replication.term;

import java.util.List;

import io.belay.journal.EpochChain;
import io.belay.replication.MarketDefinition;
import io.belay.replication.feed.OwnerLink;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.wal.HandoverCode;
import org.agrona.collections.Long2LongHashMap;

/**
 * Reacts to other nodes' notices that they are shutting down or have a full disk. For each market that is configured for
 * automatic failover or degradation, this node takes the market over or continues without that standby. Appends pause briefly.
 * <p>
 * A shutdown notice grants no permit. The stopping node must durably accept each change that needs its consent. If it exits
 * before that, the market waits for the same timeout as after a crash.
 */
final class PeerShutdownHandler
{
    /** A node whose notices stop for this long has exited or has free space again. When it returns, it is treated normally. */
    private static final long NOTICE_TIMEOUT_NS = 500_000_000L;
    /** Limits concurrent changes, so that a market's pause does not grow with the total number of markets. */
    private static final int CHANGES_MAX = 32;
    private static final long CHECK_INTERVAL_NS = 1_000_000L;
    /** The check interval while no change is running. A disk may be full for hours, and there may be thousands of markets. */
    private static final long IDLE_CHECK_INTERVAL_NS = 25_000_000L;
    /**
     * The minimum time that a term is live before the next change. Clients reconnect meanwhile, and see two short pauses instead
     * of one long one. Also the maximum age of a notice that starts a takeover.
     */
    private static final long SETTLE_NS = 100_000_000L;

    private final OwnerNode node;
    private final PeerNodes nodes;
    private final OwnerLinks links;
    private final List<OwnerMarket> markets;
    private final GracefulShutdown localShutdown;
    private final FailbackScheduler failbacks;
    private long nextNs;

    PeerShutdownHandler(
        final OwnerNode node,
        final PeerNodes nodes,
        final OwnerLinks links,
        final List<OwnerMarket> markets,
        final GracefulShutdown localShutdown,
        final MachinePlacement machines)
    {
        this.links = links;
        this.node = node;
        this.nodes = nodes;
        this.markets = markets;
        this.localShutdown = localShutdown;
        failbacks = new FailbackScheduler(node, nodes, markets, machines);
        nextNs = node.nanoTime();
    }

    /** Handles a shutdown notice. Returns {@code BUSY} while a market still needs the stopping node. */
    HandoverCode onShutdownNotice(final int nodeId, final long nowNs)
    {
        nodes.shutdownNoticeNs.put(nodeId, nowNs);
        final OwnerLink link = links.to(nodeId);
        if (null != link)
        {
            link.onStopAnnounced(nowNs);
        }

        return canTakeOver() && isNeeded(nodeId, nowNs) ? HandoverCode.BUSY : HandoverCode.ACCEPTED;
    }

    /** Uses a plain loop because appends wait for this code, and the first stream or lambda in a process takes milliseconds. */
    private boolean isNeeded(final int nodeId, final long nowNs)
    {
        for (int i = markets.size() - 1; i >= 0; i--)
        {
            if (nodeId == neededBy(markets.get(i), nowNs))
            {
                return true;
            }
        }

        return false;
    }

    /** Returns whether this node can take over, which it cannot while it is shutting down or its disk is full or stalled. */
    private boolean canTakeOver()
    {
        return !localShutdown.isInProgress() && !node.disk().isStalled();
    }

    int step(final long nowNs)
    {
        final int failbackCount = canTakeOver() ? failbacks.startDueFailbacks(CHANGES_MAX, nowNs) : 0;
        if (nodes.shutdownNoticeNs.isEmpty() || nowNs - nextNs < 0)
        {
            return failbackCount;
        }

        for (final Long2LongHashMap.ValueIterator last = nodes.shutdownNoticeNs.values().iterator(); last.hasNext();)
        {
            if (nowNs - last.nextValue() > NOTICE_TIMEOUT_NS)
            {
                last.remove();
                markets.stream().filter((market) -> !market.isIdle()).forEach(OwnerMarket::activate);
            }
        }

        int startedCount = 0;
        int busy = 0;
        for (int i = canTakeOver() ? markets.size() - 1 : -1; i >= 0 && busy < CHANGES_MAX; i--)
        {
            final OwnerMarket market = markets.get(i);
            final int nodeId = neededBy(market, nowNs);
            if (nodes.isShuttingDown(nodeId))
            {
                startedCount += !market.ownerChangeRunner.isBusy() && continueWithout(nodeId, market, nowNs) ? 1 : 0;
                busy += market.ownerChangeRunner.isBusy() ? 1 : 0;
            }
        }

        nextNs = nowNs + (0 == busy ? IDLE_CHECK_INTERVAL_NS : CHECK_INTERVAL_NS);

        return failbackCount + startedCount;
    }

    private boolean continueWithout(final int nodeId, final OwnerMarket market, final long nowNs)
    {
        if (!market.isOwner() && nowNs - nodes.shutdownNoticeNs.get(nodeId) < SETTLE_NS) // Otherwise normal failover applies.
        {
            market.ownerChangeRunner.begin(new Promotion(market, node, nodes, null, false));
        }
        else if (market.isOwner() && OwnerState.LIVE == market.state() &&
            nowNs - market.termStateMachine.establishedNs() >= SETTLE_NS)
        {
            market.ownerChangeRunner.begin(new GracefulStandbyRelease(market, node));
        }

        return market.ownerChangeRunner.isBusy();
    }

    /**
     * Returns the other node on which the market currently depends, or {@link MarketDefinition#NOBODY} if there is none or the
     * market cannot change automatically.
     */
    private int neededBy(final OwnerMarket market, final long nowNs)
    {
        if (!market.definition.changesAutomatically() || market.ownerChangeRunner.isTakeoverBackedOff(nowNs))
        {
            return MarketDefinition.NOBODY;
        }

        if (market.isOwner())
        {
            return market.term.linkNodeId();
        }

        final EpochChain chain = market.sharedState().chain();
        final int newest = chain.newestEstablished();

        return newest >= 0 && node.id() == chain.standbyNodeId(newest) ? market.lastKnownOwnerNodeId() : MarketDefinition.NOBODY;
    }
}
