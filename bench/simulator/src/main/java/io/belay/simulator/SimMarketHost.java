package io.belay.simulator;

import io.belay.journal.internal.markets.MarketList;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.node.internal.BackupNeeds;
import io.belay.replication.MarketDefinition;
import io.belay.replication.Replication;
import io.belay.replication.internal.markets.MarketCommands;
import io.belay.replication.internal.markets.MarketHost;
import io.belay.replication.internal.placement.RecordedPlacement;
import io.belay.replication.internal.tasks.AgentTasks;
import io.belay.replication.internal.tasks.TaskQueue;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/** The control thread of one process of a node. It stores the market list, and starts and removes markets. */
final class SimMarketHost implements MarketHost
{
    private static final int MARKETS_MAX = 100;
    private static final int SLOW_ROUNDS = 30;

    final MarketCommands commands;
    final AgentTasks tasks;
    final List<TaskQueue> queues;
    /** What happens to the next change of the list. */
    Mishap mishap = Mishap.NONE;
    /** The process dies when this many further polls have run a task; 0 for never. */
    int pollsUntilDeath;
    /** Null if the node has no cold tier. */
    BackupNeeds backup;

    private final SimWorld world;
    private final SimNode node;
    private final Replication replication;
    private final LongConsumer onDeleted;
    private final MarketList list = new MarketList();
    private final Set<Long> startedIds = new HashSet<>();
    private final Map<TaskQueue, Long> stallEndsNs = new HashMap<>();
    private boolean isControlBusy;
    private boolean isApplying;

    enum Mishap
    {
        NONE, SLOW_STORE, FAILED_STORE, DEATH_BEFORE_STORE, DEATH_AFTER_STORE,
        /** The other threads run between the control thread's steps. */
        SLOW_APPLY
    }

    /** Unwinds the control thread of a process that has died. */
    private static final class KilledException extends RuntimeException
    {
        private static final long serialVersionUID = 1L;
    }

    SimMarketHost(final SimWorld world, final SimNode node, final Replication replication, final LongConsumer onDeleted)
    {
        this.world = world;
        this.node = node;
        this.replication = replication;
        this.onDeleted = onDeleted;
        node.disk.marketRecords.values().forEach(list::merge);
        commands = replication.enableMarketList(list, this);
        tasks = replication.tasks();
        queues = List.of(tasks.control(), tasks.journal(), tasks.snapshots(), tasks.owner(), tasks.feed());
        tasks.journal().wakeWith(this::onTaskQueued);
    }

    void startAll()
    {
        LongStream.of(list.ids()).filter(list::isDeleted).forEach(onDeleted);
        startConfigured();
    }

    private void start(final long marketId)
    {
        Property.GONE.check(!node.disk.isDeleted(marketId), () -> node + " starts " + world.marketName(marketId) + " again");
        final MarketDefinition definition = RecordedPlacement.of(
            world.marketList().settingsAt(node, marketId), list.get(marketId), (nodeId) -> SimNode.NO_NODE != nodeId);
        startedIds.add(marketId);
        replication.startMarket(definition, () -> { }, () -> { }, (effective, views) ->
        {
            node.owned.put(marketId, views.owner());
            node.replicas.put(marketId, views.replica());
        });
    }

    /** Starts the configured and created markets that do not run yet. */
    void startConfigured()
    {
        list.hostedNames(world.marketList().configuredNames()).keySet().stream().filter((id) -> !startedIds.contains(id))
            .forEach(this::start);
    }

    void stall(final TaskQueue queue, final long durationNs)
    {
        stallEndsNs.put(queue, world.nowNs() + durationNs);
    }

    void heal()
    {
        stallEndsNs.clear();
        mishap = Mishap.NONE;
        pollsUntilDeath = 0;
    }

    void poll(final TaskQueue queue)
    {
        if (isAlive() && node.isAwake(queue != tasks.owner()) && world.nowNs() >= stallEndsNs.getOrDefault(queue, 0L))
        {
            final int count = queue == tasks.control() ? pollControl() : queue.poll();
            if (count > 0 && 0 == --pollsUntilDeath)
            {
                world.kill(node);
            }
        }
    }

    private int pollControl()
    {
        if (isControlBusy)
        {
            return 0;
        }

        isControlBusy = true;
        try
        {
            return tasks.control().poll();
        }
        catch (final KilledException ex)
        {
            return 0;
        }
        finally
        {
            isControlBusy = false;
        }
    }

    private boolean isAlive()
    {
        return this == node.marketHost();
    }

    private void onTaskQueued()
    {
        if (isApplying && Mishap.SLOW_APPLY == mishap)
        {
            isApplying = false; // The other threads queue tasks too.
            runOtherThreads();
            isApplying = true;
        }
    }

    private void runOtherThreads()
    {
        world.roundsUntil(SLOW_ROUNDS, () -> !isAlive());
        world.pass(SimNode.HEARTBEAT_NS);
        if (!isAlive())
        {
            throw new KilledException();
        }
    }

    private void dieAt(final Mishap point)
    {
        if (point == mishap)
        {
            world.kill(node);
            throw new KilledException();
        }
    }

    @Override
    public void store(final List<MarketRecord> records) throws IOException
    {
        if (Mishap.FAILED_STORE == mishap)
        {
            mishap = Mishap.NONE;
            throw new IOException("no space left on device");
        }

        if (Mishap.SLOW_STORE == mishap)
        {
            mishap = Mishap.NONE;
            runOtherThreads();
        }

        dieAt(Mishap.DEATH_BEFORE_STORE);
        for (final MarketRecord each : records)
        {
            world.marketList().checks.onStore(node, each);
            node.disk.marketRecords.put(each.marketId(), each);
        }
        dieAt(Mishap.DEATH_AFTER_STORE);
    }

    @Override
    public void apply(final List<MarketRecord> records)
    {
        isApplying = true;
        for (final MarketRecord changed : records)
        {
            final long marketId = changed.marketId();
            if (changed.isDeleted() && startedIds.remove(marketId))
            {
                replication.removeMarket(marketId, () -> node.owned.remove(marketId), () -> { }, () ->
                {
                    node.replicas.remove(marketId);
                    tasks.control().execute(() -> onDeleted.accept(marketId));
                });
            }
            else if (changed.hasPlacement() && !startedIds.contains(marketId))
            {
                start(marketId);
            }
        }
        isApplying = false;
        mishap = Mishap.SLOW_APPLY == mishap ? Mishap.NONE : mishap;
    }

    @Override
    public int freeCount()
    {
        return MARKETS_MAX - startedIds.size();
    }

    @Override
    public String describeUse(final Map<Long, Long> lastTxids, final boolean isOwner)
    {
        if (lastTxids.keySet().stream().anyMatch(node.disk.neededMarketIds::contains))
        {
            return "a named reader is behind";
        }

        return null != backup && isOwner ? backup.refusal(lastTxids, world::marketName) : null;
    }
}
