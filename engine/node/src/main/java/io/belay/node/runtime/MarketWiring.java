package io.belay.node.runtime;

import io.belay.fanout.LiveLogWriter;
import io.belay.journal.ReadLease;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.node.NodeConfig;
import io.belay.node.NodeRefusedException;
import io.belay.replication.MarketDefinition;
import io.belay.replication.Replication;
import io.belay.replication.internal.tasks.AgentTasks;
import io.belay.runner.internal.KnownMachine;
import io.belay.wake.Sleeper;
import io.belay.wire.MarketId;
import org.agrona.concurrent.SystemEpochClock;

import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Connects a market to a node's agents, readers and status, and disconnects it, during setup or on the control thread. */
final class MarketWiring
{
    private final Map<Long, HostedMarket> hosted;
    private final Replication replication;
    private final AgentTasks tasks;
    private final LiveLogWriter live;
    private final MarketStatus status;
    private final MarketSnapshots snapshots;
    private final Runnable onNearMark;
    private final Runnable onOwnerMark;
    private final Runnable onReplicaMark;
    private final Set<Long> leasedIds = new HashSet<>();
    private int removalCount;

    /** Creates the wiring, which keeps the running markets in a concurrent map that other threads read. */
    MarketWiring(
        final Map<Long, HostedMarket> hosted,
        final Replication replication,
        final LiveLogWriter live,
        final MarketStatus status,
        final MarketSnapshots snapshots,
        final NodeSleepers sleepers,
        final long instance)
    {
        this.hosted = hosted;
        this.replication = replication;
        this.live = live;
        this.status = status;
        this.snapshots = snapshots;
        tasks = replication.tasks();
        live.wakeByMarket(sleepers.owner());
        onNearMark = singleReaderNotifier(sleepers.owner(), instance);
        onOwnerMark = readerNotifier(sleepers.owner(), instance);
        onReplicaMark = readerNotifier(sleepers.journal(), instance);
    }

    private static Runnable readerNotifier(final Sleeper sleeper, final long instance)
    {
        final Sleeper.Route route = LiveLogWriter.route(instance);
        sleeper.writes(route);

        return () -> sleeper.wrote(route);
    }

    /**
     * Returns an action that wakes a reader before the commit, so that it is already running when the commit arrives. This is
     * done only for a single reader, because several would take the CPUs that the commit needs.
     */
    private static Runnable singleReaderNotifier(final Sleeper sleeper, final long instance)
    {
        final Sleeper.Route all = LiveLogWriter.route(instance);
        final Sleeper.Route awake = LiveLogWriter.nearCommitRoute(instance);
        sleeper.writes(awake);

        return () ->
        {
            if (1 == sleeper.readerCount(all, awake))
            {
                sleeper.wrote(awake);
            }
        };
    }

    /** Returns a running market, or null. Thread-safe. */
    HostedMarket get(final long marketId)
    {
        return hosted.get(marketId);
    }

    /** Returns the name of a running market, or null. Thread-safe. */
    String nameOf(final long marketId)
    {
        final HostedMarket market = hosted.get(marketId);

        return null == market ? null : market.definition().name();
    }

    Collection<HostedMarket> all()
    {
        return hosted.values();
    }

    int freeCount()
    {
        return live.freeRows();
    }

    /** Starts a market. If the shared memory is full, it throws and changes nothing. */
    void add(final MarketDefinition definition, final NodeConfig config, final boolean isRunning)
    {
        final long marketId = definition.marketId();
        replication.connectMembers(definition.memberNodeIds());
        status.table.reserve(1);
        final int row = live.addMarket(definition.name());
        final HostedMarket market = new HostedMarket(definition, config.marketSettings().isPlainStream(definition.name()), row,
            status.table.add(marketId, definition.name()));
        hosted.put(marketId, market);
        final Boolean leaseReads = config.leaseReads().get(definition.name());
        if (null != leaseReads)
        {
            leasedIds.add(marketId);
        }

        replication.startMarket(definition, () ->
        {
            replication.watermarks(marketId).mirror(live.mirror(row, onNearMark, onOwnerMark, onReplicaMark));
            if (null != leaseReads)
            {
                replication.keepLeasePromises(definition, leaseReads);
            }
        }, () -> snapshots.add(market), (effective, views) ->
        {
            if (Boolean.TRUE.equals(leaseReads))
            {
                replication.holdReadLease(definition, live.readLease(row), SystemEpochClock.INSTANCE);
            }
            replication.owner().ceilingRenewalTimer().renewAllForAgeLimit(market.isPlainStream() ? config.coldKeepMs() : 0);
            status.add(market, effective, views, isRunning);
            tasks.snapshots().execute(() -> snapshots.onGaugesAdded(marketId));
        });
    }

    void onClosed(final MarketRecord closed, final boolean isRunning)
    {
        tasks.afterEarlierChanges(() -> status.onClosed(closed, isRunning));
    }

    /** Applies a new configured placement, and new followers. */
    void redefine(final MarketDefinition definition)
    {
        final HostedMarket old = hosted.get(definition.marketId());
        if (!old.definition().equals(definition))
        {
            replication.connectMembers(definition.memberNodeIds());
            hosted.put(definition.marketId(), new HostedMarket(definition, old.isPlainStream(), old.liveRow(), old.tableRow()));
            replication.setMembers(definition.marketId(), definition.memberNodeIds());
            tasks.afterEarlierChanges(() -> status.redefine(definition));
        }
    }

    /** Gives the log of a state machine a read lease, and lets a standby of its outputs start without a snapshot. */
    void onMachineKnown(final KnownMachine machine)
    {
        final HostedMarket commands = hosted.get(MarketId.of(machine.market()));
        if (null != commands && leasedIds.add(commands.definition().marketId()))
        {
            final ReadLease lease = live.readLease(commands.liveRow());
            tasks.inOrder(() -> replication.keepLeasePromises(commands.definition(), true), () -> { },
                () -> replication.holdReadLease(commands.definition(), lease, SystemEpochClock.INSTANCE));
        }

        final long outputId = machine.outputMarket().isEmpty() ? MarketId.NONE : MarketId.of(machine.outputMarket());
        if (hosted.containsKey(outputId))
        {
            tasks.inOrder(() -> { }, () ->
            {
                replication.snapshots().addOutputMarket(outputId);
                snapshots.missing.ignore(outputId);
            }, () -> { });
        }
    }

    /** Removes a market, and calls back on the control thread once its rows are free. */
    void remove(final long marketId, final Runnable onRemoved)
    {
        final HostedMarket market = hosted.remove(marketId);
        leasedIds.remove(marketId);
        removalCount++;
        final Runnable freeRows = () ->
        {
            live.removeMarket(market.liveRow());
            status.table.remove(market.tableRow());
            removalCount--;
            compact();
            onRemoved.run();
        };
        replication.removeMarket(
            marketId, () -> status.remove(marketId), () -> snapshots.remove(marketId), () -> tasks.control().execute(freeRows));
    }

    /** Frees the market table's removed rows, unless more are about to follow. */
    void compact()
    {
        try
        {
            if (0 == removalCount)
            {
                status.table.compact();
            }
        }
        catch (final NodeRefusedException ignore)
        {
            // The shared memory is full. The rows are hidden already, and a later call frees them.
        }
    }
}
