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
 * Other nodes that are about to stop or have a full disk, as they say themselves. Where a market may be alone, this node takes it
 * over from them, or goes on without their disk, and appends pause for the moment that this takes.
 * <p>
 * That a node leaves gives no right to anything. While it lives it agrees, durably, to what is done without it. Where it is gone
 * before, the market waits for as long as with one that died.
 */
final class LeavingNodes
{
    /** A node that says nothing any more has ended. When it comes back it may be needed again. */
    private static final long SILENCE_NS = 500_000_000L;
    /** Each market pauses for the few that change beside it, not for thousands. */
    private static final int CHANGES_MAX = 32;
    private static final long LOOK_NS = 1_000_000L;
    /** While nothing can be done: a disk may be full for hours, and markets be thousands. */
    private static final long IDLE_LOOK_NS = 25_000_000L;
    /** Clients find the new owner meanwhile, so that they see two short pauses, and not a long one. */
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

    /** A node says that it is about to stop: whether it is still needed. */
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

    /** A loop, as all that appends wait for: the first stream or lambda of a process takes milliseconds. */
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

    /** One that leaves itself, or whose disk stands still, can take nothing over. */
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
        if (!market.isOwner() && nowNs - nodes.leavingNs.get(nodeId) < REST_NS) // Else its heir looks for it.
        {
            market.changes.begin(new Promotion(market, node, nodes, null, false));
        }
        else if (market.isOwner() && OwnerState.LIVE == market.state() && nowNs - market.terms.liveNs() >= REST_NS)
        {
            market.changes.begin(new Parting(market, node));
        }

        return market.changes.isBusy();
    }

    /** The other node without which a market that may be alone cannot go on now; {@link MarketDefinition#NOBODY} for none. */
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
