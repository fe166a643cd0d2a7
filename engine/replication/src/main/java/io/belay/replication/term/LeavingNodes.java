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
final class LeavingNodes
{
    /** A node whose notices stop for this long has exited or has free space again. When it returns, it is treated normally. */
    private static final long SILENCE_NS = 500_000_000L;
    /** Limits concurrent changes, so that a market's pause does not grow with the total number of markets. */
    private static final int CHANGES_MAX = 32;
    private static final long LOOK_NS = 1_000_000L;
    /** The check interval while no change is running. A disk may be full for hours, and there may be thousands of markets. */
    private static final long IDLE_LOOK_NS = 25_000_000L;
    /**
     * The minimum time that a term is live before the next change. Clients reconnect meanwhile, and see two short pauses instead
     * of one long one. Also the maximum age of a notice that starts a takeover.
     */
    private static final long REST_NS = 100_000_000L;

    private final OwnerNode node;
    private final PeerNodes nodes;
    private final OwnerLinks links;
    private final List<OwnerMarket> markets;
    private final Departure departure;
    private final BorrowedMarkets borrowed;
    private long nextNs;

    LeavingNodes(
        final OwnerNode node,
        final PeerNodes nodes,
        final OwnerLinks links,
        final List<OwnerMarket> markets,
        final Departure departure)
    {
        this.links = links;
        this.node = node;
        this.nodes = nodes;
        this.markets = markets;
        this.departure = departure;
        borrowed = new BorrowedMarkets(node, nodes, markets);
        nextNs = node.nanoTime();
    }

    /** Handles a shutdown notice. Returns {@code BUSY} while a market still needs the stopping node. */
    HandoverCode onWord(final int nodeId, final long nowNs)
    {
        nodes.leavingNs.put(nodeId, nowNs);
        final OwnerLink link = links.to(nodeId);
        if (null != link)
        {
            link.onStopAnnounced(nowNs);
        }

        return canGoOn() && isNeeded(nodeId, nowNs) ? HandoverCode.BUSY : HandoverCode.ACCEPTED;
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
    private boolean canGoOn()
    {
        return !departure.isBegun() && !node.disk().isStalled();
    }

    int step(final long nowNs)
    {
        final int returned = canGoOn() ? borrowed.giveBack(CHANGES_MAX, nowNs) : 0;
        if (nodes.leavingNs.isEmpty() || nowNs - nextNs < 0)
        {
            return returned;
        }

        for (final Long2LongHashMap.ValueIterator last = nodes.leavingNs.values().iterator(); last.hasNext();)
        {
            if (nowNs - last.nextValue() > SILENCE_NS)
            {
                last.remove();
                markets.stream().filter((market) -> !market.isSettled()).forEach(OwnerMarket::unsettle);
            }
        }

        int begun = 0;
        int busy = 0;
        for (int i = canGoOn() ? markets.size() - 1 : -1; i >= 0 && busy < CHANGES_MAX; i--)
        {
            final OwnerMarket market = markets.get(i);
            final int nodeId = neededBy(market, nowNs);
            if (nodes.isLeaving(nodeId))
            {
                begun += !market.changes.isBusy() && goOnWithout(nodeId, market, nowNs) ? 1 : 0;
                busy += market.changes.isBusy() ? 1 : 0;
            }
        }

        nextNs = nowNs + (0 == busy ? IDLE_LOOK_NS : LOOK_NS);

        return returned + begun;
    }

    private boolean goOnWithout(final int nodeId, final OwnerMarket market, final long nowNs)
    {
        if (!market.isOwner() && nowNs - nodes.leavingNs.get(nodeId) < REST_NS) // Otherwise normal failover applies.
        {
            market.changes.begin(new Promotion(market, node, nodes, null, false));
        }
        else if (market.isOwner() && OwnerState.LIVE == market.state() && nowNs - market.terms.liveNs() >= REST_NS)
        {
            market.changes.begin(new Parting(market, node));
        }

        return market.changes.isBusy();
    }

    /**
     * Returns the other node on which the market currently depends, or {@link MarketDefinition#NOBODY} if there is none or the
     * market cannot change automatically.
     */
    private int neededBy(final OwnerMarket market, final long nowNs)
    {
        if ((!market.definition.degrades() && 0 == market.definition.failoverAfterNs()) || market.changes.isRefused(nowNs))
        {
            return MarketDefinition.NOBODY;
        }

        if (market.isOwner())
        {
            return market.term.linkNodeId();
        }

        final EpochChain chain = market.place().chain();
        final int newest = chain.newestEstablished();

        return newest >= 0 && node.id() == chain.standbyNodeId(newest) ? market.ownerBesides() : MarketDefinition.NOBODY;
    }
}
