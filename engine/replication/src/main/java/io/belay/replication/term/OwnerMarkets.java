package io.belay.replication.term;

import io.belay.journal.HeapLayout;
import io.belay.journal.MarketHistory;
import io.belay.journal.internal.markets.MarketList;
import io.belay.replication.MarketDefinition;
import io.belay.replication.client.ClientSessions;
import io.belay.replication.client.PendingAppends;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.internal.fencing.DurableFences;
import io.belay.replication.internal.markets.MarketCommands;
import io.belay.replication.internal.markets.MarketHost;
import io.belay.replication.internal.markets.MarketListService;
import io.belay.replication.internal.tasks.AgentTasks;
import io.belay.replication.log.MarketLog;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.replication.log.SharedMarketStates;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * All markets that are configured on a node, whichever node owns them. Drives those that have pending work, and runs the timers.
 */
public final class OwnerMarkets
{
    private static final int TAKEOVER_QUERIES_MAX = 256;
    private static final String STALLED = "the disk is stalled: a journal write has taken longer than belay.disk.timeout. " +
        "Until it completes this node accepts no appends, and standbys with failover.after take over its markets";

    private final OwnerNode node;
    private final PeerNodes nodes;
    private final OwnerLinks links;
    private final ClientSessions sessions;
    private final SharedMarketStates sharedStates;
    private final BooleanSupplier canStore;
    private final Long2ObjectHashMap<OwnerMarket> byId = new Long2ObjectHashMap<>();
    private final List<OwnerMarket> all = new ArrayList<>();
    private final List<OwnerMarket> activeMarkets = new ArrayList<>();
    public final GracefulShutdown shutdown;
    final PeerShutdownHandler peerShutdowns;
    final MachinePlacement machines;
    final ClockReports clockReports;
    final ForcedEpochAnnouncer announcer;
    final ForcedEpochHandler forcedEpochs;
    final SiteCommands sites;
    private final HeapLayout layout = new HeapLayout();
    private int nextQueryIndex;

    /**
     * Creates an empty collection.
     *
     * @param hasFreeSpace returns whether the local journal has space for more frames.
     */
    public OwnerMarkets(
        final OwnerNode node,
        final PeerNodes nodes,
        final OwnerLinks links,
        final ClientSessions sessions,
        final SharedMarketStates sharedStates,
        final BooleanSupplier hasFreeSpace)
    {
        this.node = node;
        this.nodes = nodes;
        this.links = links;
        this.sessions = sessions;
        this.sharedStates = sharedStates;
        canStore = () -> hasFreeSpace.getAsBoolean() && !node.disk().isStalled();
        shutdown = new GracefulShutdown(node, nodes, links, hasFreeSpace);
        machines = new MachinePlacement(node, nodes, links, byId);
        clockReports = new ClockReports(node, nodes, links, all);
        announcer = new ForcedEpochAnnouncer(node, nodes, links, all);
        forcedEpochs = new ForcedEpochHandler(node, nodes, sharedStates);
        sites = new SiteCommands(node, nodes, all, machines);
        peerShutdowns = new PeerShutdownHandler(node, nodes, links, all, shutdown, machines);
    }

    /** Makes this node announce and obey forced promotions. Must be called after peers are added, and before markets are. */
    public void enableFencing(final DurableFences fences)
    {
        forcedEpochs.enable(fences);
        announcer.enable();
        nodes.restartInquiry.enable();
    }

    /** Adds a market of which this node is or may become a replica. The links and peers must already be registered. */
    public OwnerMarket add(final MarketDefinition definition, final MarketHistory history)
    {
        final PendingAppends pending = new PendingAppends(node.config().marketWindowMax());
        final OwnerMarket market = new OwnerMarket(
            definition, new MarketLog(node, history.copy(), pending), pending, sharedStates.get(definition.marketId()), node,
            nodes,
            links, sessions, canStore, activeMarkets);
        market.selector.prefer((nodeId) -> machines.rankAsStandby(market, nodeId));
        node.marketCount++;
        byId.put(definition.marketId(), market);
        all.add(market);
        forcedEpochs.onMarketAdded(market);
        market.termStateMachine.start();
        layout.add(market.hotObjects);
        if (null != nodes.marketList && nodes.marketList.isClosed(definition.marketId()))
        {
            market.listing.close();
        }

        return market;
    }

    /** Drops a deleted market. */
    public void remove(final long marketId)
    {
        final OwnerMarket market = byId.remove(marketId);
        market.end(node.nanoTime());
        all.remove(market);
        layout.remove(market.hotObjects);
        machines.onMarketRemoved(market);
        sites.onMarketRemoved(market);
        forcedEpochs.onMarketRemoved(marketId);
        node.marketCount--;
    }

    public void setMembers(final long marketId, final List<Integer> memberNodeIds)
    {
        byId.get(marketId).setMembers(memberNodeIds, node, nodes);
    }

    public MarketCommands enableMarketList(
        final long journalId, final MarketList list, final MarketHost host, final AgentTasks tasks)
    {
        nodes.marketList = new MarketListService(new MarketListService.Identity(node.id(), node.instance(), journalId),
            list, host, tasks, new MarketDirectory(this, node, nodes, links));
        nodes.marketList.setPeers(nodes.otherNodeIds());

        return nodes.marketList.commands();
    }

    /** Called when the streams to a node have been opened or replaced. */
    public void onNodeConnected(final int nodeId, final String name, final String site)
    {
        nodes.add(nodeId, name);
        nodes.setSite(nodeId, site);
        nodes.restore(nodeId);
        announcer.enable();
        for (final OwnerMarket market : all)
        {
            // The local journal's session was bound to the previous WAL stream.
            if (market.isOwner() && OwnerState.PASSING != market.state() && nodeId == market.term.linkNodeId())
            {
                market.termStateMachine.restartTerm(node.nanoTime(), "the address of node " + name + " has changed");
            }
        }
    }

    public void onNodeRemoved(final int nodeId)
    {
        nodes.remove(nodeId);
        announcer.enable();
    }

    /** Finds a market of which a node is a replica. A spare's knowledge may be outdated, so it does not count. */
    public Optional<String> findMarketOf(final int nodeId)
    {
        return all.stream()
            .filter((market) -> market.isOwner() || node.id() == market.standbyNodeId() ||
                (market.hasFollowerCopy() && market.definition.memberNodeIds().contains(node.id())))
            .filter((market) -> nodeId == market.ownerNodeId() || nodeId == market.listing.standbyNodeId() ||
                (market.isOwner() && nodeId == market.term.linkNodeId()))
            .map(OwnerMarket::name).findFirst();
    }

    /** Returns the market with the given id, or null if it is not configured on this node. */
    public OwnerMarket get(final long marketId)
    {
        return byId.get(marketId);
    }

    /** Returns whether a market is known to be the log of a state machine. */
    public boolean isCommandMarket(final long marketId)
    {
        return machines.isCommandMarket(marketId);
    }

    List<OwnerMarket> all()
    {
        return all;
    }

    /** Runs one liveness check, of the local disk and of the other owners. Called several times per heartbeat interval. */
    public void checkLiveness(final long nowNs)
    {
        nodes.liveness.tick();
        nodes.restartInquiry.poll(nowNs);
        links.checkLiveness(nowNs);
        if (node.disk().check())
        {
            if (node.disk().isStalled())
            {
                node.report(STALLED, null);
            }
            else
            {
                node.reportCleared(STALLED, "the disk has recovered: the stalled journal write has completed");
            }
        }

        for (int i = all.size() - 1; i >= 0; i--)
        {
            all.get(i).termStateMachine.checkLiveness(nowNs);
        }
    }

    public void doPeriodicWork(final long nowNs)
    {
        node.isRunning = true;
        layout.refresh();
        node.flushMarketReports();
        machines.doPeriodicWork(nowNs);
        clockReports.doPeriodicWork(nowNs);
        announcer.doPeriodicWork();
        if (null != nodes.marketList)
        {
            nodes.marketList.doPeriodicWork();
        }

        for (int i = all.size() - 1; i >= 0; i--)
        {
            all.get(i).doPeriodicWork(nowNs);
        }

        if (node.disk().isStalled())
        {
            queryForTakeovers();
        }
    }

    /**
     * Renews the expiring timestamp upper bounds of all markets that clients have open. Doing so in one duty cycle lets the
     * entries share an fsync. A market whose stream is back pressured remains due.
     *
     * @return the number of entries written.
     */
    public int renewIdleCeilings(final long nowNs)
    {
        if (!canStore.getAsBoolean())
        {
            return 0; // Appends are rejected anyway, and the remaining space is reserved for changes of owner.
        }

        final long nowMs = node.clock().nowMs();
        int count = 0;
        for (int i = all.size() - 1; i >= 0; i--)
        {
            final OwnerMarket market = all.get(i);
            if (market.expectsAppends(nowNs) && market.log().renewIdleCeiling(nowMs))
            {
                count++;
            }
        }

        return count;
    }

    /** Renews the ceilings of all live markets, due or not, because the wall clock may have stepped back. Returns their count. */
    public int renewAllCeilings(final long nowNs)
    {
        int count = 0;
        for (int i = canStore.getAsBoolean() ? all.size() - 1 : -1; i >= 0; i--)
        {
            final OwnerMarket market = all.get(i);
            if (OwnerState.LIVE == market.reportedState() && !market.clients.admission.isPaused(nowNs))
            {
                market.log().awaitCeiling();
                count++;
            }
        }

        return count;
    }

    /** Asks the standbys whether they have taken over, because the stalled local journal cannot learn of a new owner. */
    private void queryForTakeovers()
    {
        for (int i = Math.min(TAKEOVER_QUERIES_MAX, all.size()); i > 0; i--)
        {
            nextQueryIndex = nextQueryIndex + 1 < all.size() ? nextQueryIndex + 1 : 0;
            final OwnerMarket market = all.get(nextQueryIndex);
            final PeerPublisher standby = market.isOwner() ? nodes.publisher(market.standbyNodeId()) : null;
            if (null != standby)
            {
                standby.statusRequest(FirstTermCheck.REQUEST_ID, market.log().marketId());
            }
        }
    }

    /** Returns the number of markets that have pending work, and so are polled in each duty cycle. */
    public int activeCount()
    {
        return activeMarkets.size();
    }

    public int step(final long nowNs)
    {
        int work = shutdown.step(nowNs) + peerShutdowns.step(nowNs);
        for (int i = activeMarkets.size() - 1; i >= 0; i--)
        {
            final OwnerMarket market = activeMarkets.get(i);
            work += market.step(nowNs);
            if (market.deactivateIfIdle())
            {
                activeMarkets.remove(i);
            }
        }

        return null == nodes.marketList ? work : work + nodes.marketList.step(nowNs);
    }
}
