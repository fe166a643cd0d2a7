package io.belay.node.runtime;

import io.belay.fanout.LiveLogWriter;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.node.MarketTable;
import io.belay.node.NodeConfig;
import io.belay.node.status.MarketRoles;
import io.belay.node.status.NodeErrors;
import io.belay.node.status.OwnerTotals;
import io.belay.node.status.SecondTimer;
import io.belay.replication.MarketDefinition;
import io.belay.replication.OwnerView;
import io.belay.replication.ReplicaView;
import io.belay.replication.Replication;
import io.belay.replication.internal.follower.FollowerProgress;
import io.belay.replication.internal.tasks.AgentTasks;
import org.agrona.concurrent.SystemNanoClock;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Publishes the state of a node's markets, in the market table, the event log and the readers' staleness flags. */
final class MarketStatus
{
    final GaugeList ownerGauges = new GaugeList();
    final GaugeList journalGauges = new GaugeList();
    final SecondTimer ownerSecond = new SecondTimer(SystemNanoClock.INSTANCE);
    final SecondTimer journalSecond = new SecondTimer(SystemNanoClock.INSTANCE);
    final OwnerTotals ownerTotals = new OwnerTotals();
    final OwnerLivenessMonitor ownerLiveness;
    final MarketTable table;
    final MarketEvents events;

    private final NodeConfig config;
    private final AgentTasks tasks;
    private final LiveLogWriter live;
    private final Map<Long, Published> markets = new ConcurrentHashMap<>();

    private record Published(MarketGauges gauges, MarketDefinition effective, OwnerView owner)
    {
    }

    MarketStatus(
        final NodeConfig config,
        final Replication replication,
        final LiveLogWriter live,
        final MarketTable table,
        final MarketEvents events,
        final NodeErrors errors)
    {
        this.config = config;
        this.live = live;
        this.table = table;
        this.events = events;
        tasks = replication.tasks();
        ownerLiveness = new OwnerLivenessMonitor(replication.journal()::heartbeatCount, replication.owner()::hasAnnouncedStop,
            journalSecond, config.replicaTimeoutNs(), errors);
        config.nodes().values().stream().filter((node) -> node.id() != config.self().id())
            .forEach((node) -> ownerLiveness.add(node.id(), node.name()));
        ownerGauges.addFirst(() ->
        {
            ownerSecond.update();
            ownerTotals.begin();
        });
        journalGauges.addFirst(journalSecond::update);
        journalGauges.addFirst(ownerLiveness::poll);
    }

    /** Returns the names of the nodes and coordinators by id, for status output. Coordinators have negative ids. */
    static Map<Integer, String> namesOf(final NodeConfig config)
    {
        final Map<Integer, String> names = new LinkedHashMap<>();
        config.nodes().values().forEach((node) -> names.put(node.id(), node.name()));
        if (null != config.group())
        {
            config.group().all().forEach((member) -> names.put(-1 - member.id(), member.name()));
        }

        return names;
    }

    static Map<Integer, String> sitesOf(final NodeConfig config)
    {
        return config.nodes().values().stream().filter((node) -> !node.site().isEmpty())
            .collect(Collectors.toMap(NodeConfig.NodeAddress::id, NodeConfig.NodeAddress::site));
    }

    /** Returns the gauges of a market, or null unless the owner agent has it. Thread-safe. */
    MarketGauges gaugesOf(final long marketId)
    {
        final Published market = markets.get(marketId);

        return null == market ? null : market.gauges;
    }

    /** Called on the owner agent's thread, like the methods below. */
    void add(final HostedMarket market, final MarketDefinition effective, final Replication.Views views, final boolean isRunning)
    {
        final Long marketId = effective.marketId();
        final MarketGauges gauges = new MarketGauges(market.tableRow(), new MarketRoles(effective, market.definition()),
            markets::size, config.self().id(), views, ownerSecond, events::onFollower, isRunning);
        markets.put(marketId, new Published(gauges, effective, views.owner()));
        events.add(market.definition(), views.owner(), gauges::onUnplannedSwap);
        if (isRunning)
        {
            events.onCreated(marketId);
        }

        final Runnable staleness = stalenessPublisher(market.liveRow(), gauges, views);
        ownerGauges.addMarket(marketId, () ->
        {
            gauges.refreshOwner(ownerTotals);
            if (markets.containsKey(marketId)) // Otherwise another market may have its row in the live log.
            {
                staleness.run();
            }
        });
        tasks.journal().execute(
            () -> journalGauges.addMarket(marketId, () -> gauges.refreshReplica(ownerLiveness, journalSecond.nowNs())));
    }

    private Runnable stalenessPublisher(final int row, final MarketGauges gauges, final Replication.Views views)
    {
        final FollowerProgress progress = views.replica().followerProgress();
        final FollowerStaleness follower = new FollowerStaleness(progress,
            () -> config.replicaTimeoutNs() + 2 * ReplicaView.rotationNs(markets.size(), config.heartbeatIntervalNs()));

        return live.stalenessPublisher(row,
            () -> progress.isFollower() ? follower.isStale(views.replica().durablePosition(), System.nanoTime()) :
                gauges.isStale(),
            progress::isFollower);
    }

    void onClosed(final MarketRecord closed, final boolean isRunning)
    {
        gaugesOf(closed.marketId()).publishListState(true, closed.isConflicting());
        if (isRunning)
        {
            events.onClosed(closed.marketId(), closed.isConflicting());
        }
    }

    void redefine(final MarketDefinition configured)
    {
        final Published market = markets.get(configured.marketId());
        market.gauges.redefine(new MarketRoles(market.effective.withMembers(configured.memberNodeIds()), configured));
        events.redefine(configured);
    }

    void remove(final long marketId)
    {
        ownerTotals.onDeleted(markets.remove(marketId).owner);
        ownerGauges.removeMarket(marketId);
        events.remove(marketId);
        tasks.journal().execute(() -> journalGauges.removeMarket(marketId));
    }
}
