package io.belay.simulator;

import io.belay.clock.HybridLogicalClock;
import io.belay.coordination.CoordinatorArbiter;
import io.belay.journal.MarketHistory;
import io.belay.journal.Watermarks;
import io.belay.replication.JournalAgent;
import io.belay.replication.JournalFrameSink;
import io.belay.replication.MarketDefinition;
import io.belay.replication.OwnerAgent;
import io.belay.replication.OwnerView;
import io.belay.replication.ReplicaView;
import io.belay.replication.Replication;
import io.belay.replication.ReplicationStreams;
import io.belay.replication.internal.clock.ClockGuard;
import io.belay.replication.internal.clock.NodeClocks;
import io.belay.replication.internal.fencing.DurableFences;
import io.belay.replication.internal.follower.FollowerStreams;
import io.belay.replication.internal.machine.LocalMachine;
import io.belay.replication.log.OwnerConfig;
import io.belay.sbe.group.FileFate;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.transport.SourceListener;
import org.agrona.DirectBuffer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * One simulated node: the production agents on simulated streams, with their own disk and clocks.
 */
final class SimNode
{
    static final int FRAME_LENGTH_MAX = 4096;
    static final int CLIENT_WINDOW = 8;
    static final int MARKET_WINDOW = 16;
    static final long HEARTBEAT_NS = 100_000_000L;
    static final long REPLICA_TIMEOUT_NS = 1_000_000_000L;
    static final long DISK_TIMEOUT_NS = 2_000_000_000L;
    static final long RETRY_NS = 500_000_000L;

    /** Maximum duration of a graceful shutdown. */
    static final long LEAVE_NS = 1_000_000_000L;

    private static final long INCARNATION_COUNT_MAX = 1 << 12;
    private static final int INCARNATION_SHIFT = 40;

    /** The node id that stands for no node, such as the standby of a market that has none. */
    static final int NO_NODE = 0;

    final int nodeId;
    /** Owner state by market, while the process is running. */
    final Map<Long, OwnerView> owned = new LinkedHashMap<>();
    /** Replica state by market, while the process is running. */
    final Map<Long, ReplicaView> replicas = new LinkedHashMap<>();
    /** For each market, the last session that this incarnation of the process has followed. */
    final Map<Long, SimWire.Opened> followed = new HashMap<>();
    SimDisk disk;
    /** Identifies the current incarnation of the process. */
    long instance;

    private final SimWorld world;
    private final List<Runnable> crashActions = new ArrayList<>();
    private long nanoOffset;
    private int driftPerMille;
    /** Whether a jump of the wall clock reaches the timestamps, whatever the other nodes report. */
    boolean followsEveryJump;
    /** The site at which the nodes configure this one when they start. */
    String site;
    /** A market that the node does not list when it starts, or null. */
    MarketDefinition unlistedMarket;
    private long wallOffsetMs;
    private boolean isWallStopped;
    private int incarnationCount;
    private long stoppedWallMs;
    private long pauseEndNs;
    private long journalPauseEndNs;
    /** Deadline of the graceful shutdown, or 0 if none is in progress. */
    private long leaveEndNs;
    private Replication replication;
    private OwnerAgent owner;
    private JournalAgent journal;
    private CoordinatorArbiter arbiter;
    private SimSnapshots snapshots;
    private SimRepairs repairs;
    private DurableFences fences;
    private int storedFenceCount;
    private SimMarketHost marketHost;

    SimNode(final int nodeId, final SimWorld world, final long nanoOffset)
    {
        this.nodeId = nodeId;
        this.world = world;
        this.nanoOffset = nanoOffset;
        site = world.mix().siteOf(nodeId);
        disk = new SimDisk(world.random().nextLong(1, Long.MAX_VALUE), world.random(), world.newSnapshots());
    }

    /** Returns the markets that the node owns, or believes that it owns. */
    List<Long> ownedNow()
    {
        return owned.entrySet().stream()
            .filter((entry) -> entry.getValue().isOwner())
            .map(Map.Entry::getKey)
            .toList();
    }

    boolean isRunning()
    {
        return null != owner;
    }

    void stepOwner()
    {
        if (null != owner && world.nowNs() >= pauseEndNs)
        {
            world.tally().steps++;
            owner.doWork();
            world.leases().sample();
            if (null != arbiter)
            {
                world.coordinators().step();
                arbiter.doWork();
            }

            if (0 != leaveEndNs && (owner.isShutdownComplete() || world.nowNs() >= leaveEndNs))
            {
                world.kill(this);
            }
        }
    }

    boolean isLeaving()
    {
        return 0 != leaveEndNs;
    }

    /** Starts a graceful shutdown. */
    void leave()
    {
        if (0 == leaveEndNs)
        {
            world.inject(Fault.PLANNED_STOP, () -> this + " starts a graceful shutdown");
            leaveEndNs = world.nowNs() + LEAVE_NS;
            owner.beginShutdown();
        }
    }

    void stepJournal()
    {
        if (null != journal && world.nowNs() >= pauseEndNs && world.nowNs() >= journalPauseEndNs)
        {
            world.tally().steps++;
            journal.doWork();
            world.leases().sample();
        }
    }

    void stepSnapshots()
    {
        if (null == owner || world.nowNs() < pauseEndNs || world.nowNs() < journalPauseEndNs)
        {
            return;
        }

        if (storedFenceCount != fences.changeCount())
        {
            storedFenceCount = fences.changeCount();
            disk.fences.putAll(fences.copy());
        }

        if (null != repairs)
        {
            repairs.step();
        }

        if (null != snapshots)
        {
            world.tally().steps++;
            snapshots.agent().doWork();
        }
        else if (world.mix().renewsQuietCeilings())
        {
            owner.ceilingRenewalTimer().tick(nanoTime()); // The agent's only duty without snapshots.
        }
    }

    void stepFollowerFeed()
    {
        if (null != owner && null != replication.followerFeed() && isAwake(true))
        {
            world.tally().steps++;
            replication.followerFeed().doWork();
        }
    }

    /** Returns whether a thread of the process is neither paused nor waiting for the disk. */
    boolean isAwake(final boolean usesDisk)
    {
        return world.nowNs() >= pauseEndNs && (!usesDisk || world.nowNs() >= journalPauseEndNs);
    }

    void stepTasks()
    {
        if (null != marketHost)
        {
            marketHost.queues.forEach(marketHost::poll);
        }
    }

    /** Returns the control thread, or null if the process is down or the mix has fixed markets. */
    SimMarketHost marketHost()
    {
        return marketHost;
    }

    /** Returns the node's snapshots, or null if the process is down or the mix has no snapshots. */
    SimSnapshots snapshots()
    {
        return snapshots;
    }

    /** Returns the repairs of the running process, or null if the mix has none. */
    SimRepairs repairs()
    {
        return repairs;
    }

    /** Pauses the whole process. */
    void pause(final long durationNs)
    {
        pauseEndNs = world.nowNs() + durationNs;
    }

    /** Pauses the threads that wait for the disk. */
    void pauseJournal(final long durationNs)
    {
        journalPauseEndNs = world.nowNs() + durationNs;
    }

    void wake()
    {
        pauseEndNs = 0;
        journalPauseEndNs = 0;
        isWallStopped = false;
        if (null != marketHost)
        {
            marketHost.heal();
        }
    }

    boolean owns(final long marketId)
    {
        final OwnerView view = owned.get(marketId);

        return null != view && view.isOwner();
    }

    /** Returns the machine's monotonic clock. */
    long nanoTime()
    {
        return nanoOffset + world.nowNs() + world.nowNs() * driftPerMille / 1_000;
    }

    /** Makes the monotonic clock run faster or slower than real time from now on. At -1000 it stops. */
    void driftClock(final int perMille)
    {
        final long beforeNs = nanoTime();
        driftPerMille = perMille;
        nanoOffset += beforeNs - nanoTime();
    }

    int driftPerMille()
    {
        return driftPerMille;
    }

    long wallMs()
    {
        return isWallStopped ? stoppedWallMs : world.wallMs() + wallOffsetMs;
    }

    void stopWallClock()
    {
        stoppedWallMs = wallMs();
        isWallStopped = true;
    }

    /** Sets the offset of the wall clock. After a large jump, nodes may refuse each other's timestamps. */
    void jump(final long offsetMs)
    {
        isWallStopped = false;
        wallOffsetMs = offsetMs;
        if (2 * Math.abs(offsetMs) > HybridLogicalClock.AHEAD_MAX_MS_DEFAULT)
        {
            world.ledger().onClocksFarApart();
        }
    }

    void start()
    {
        world.trace(() -> this + " starts");
        // A reseeded generator may repeat its numbers, but instance and session ids must be unique across incarnations.
        final long incarnation = nodeId * INCARNATION_COUNT_MAX + ++incarnationCount;
        instance = (incarnation << INCARNATION_SHIFT) + world.random().nextInt(1 << 20) * INCARNATION_COUNT_MAX +
            incarnationCount;
        final ClockGuard guard = new ClockGuard(this::wallMs, this::nanoTime, true);
        replication = new Replication(
            new OwnerConfig(nodeId, "n" + nodeId, FRAME_LENGTH_MAX, CLIENT_WINDOW, MARKET_WINDOW, HEARTBEAT_NS,
                REPLICA_TIMEOUT_NS, DISK_TIMEOUT_NS, RETRY_NS),
            instance,
            this::nanoTime,
            new HybridLogicalClock(() -> followsEveryJump || !world.mix().comparesClocks() ? wallMs() : guard.time()),
            new SimDamagedJournal(disk.journal(), disk.unreadable),
            new JournalFrameSink(new SimDamagedJournal(disk.journal(), disk.unreadable), this::onAppended),
            new SimStreams(),
            this::onError);
        if (world.mix().comparesClocks())
        {
            replication.compareClocks(
                new NodeClocks(guard, null == world.shardedStore() ? Map.of() : world.shardedStore().firstShards()));
        }

        followed.clear();
        journal = replication.journal();
        owner = replication.owner();
        if (world.seed() >= SimIoThread.FIRST_SEED)
        {
            journal.enableBackgroundSync(new SimIoThread(world, disk.journal()), () -> { });
        }

        if (world.mix().storesSnapshots())
        {
            snapshots = new SimSnapshots(world, this);
            snapshots.keep(replication);
        }

        if (null != world.coordinators())
        {
            arbiter = world.coordinators().arbiter(this);
            if (world.mix().isArbitrated())
            {
                replication.arbiter(arbiter);
            }
        }

        final Map<Integer, String> names = new LinkedHashMap<>();
        world.nodes().forEach((node) -> names.put(node.nodeId, "n" + node.nodeId));
        replication.connect(names);
        enableFencing();
        repairs = Mix.REPAIRS == world.mix() ? connectRepairs() : null;
        if (world.mix().changesMarkets())
        {
            marketHost = new SimMarketHost(world, this, replication,
                null == arbiter ? (id) -> { } : (id) -> arbiter.forgetMarket(id, disk.journal().journalId()));
        }
        else
        {
            addFixedMarkets();
        }

        world.nodes().forEach((node) -> replication.site(node.nodeId, node.site));
        replication.enableFollowers(new SimStreams());
        if (null != marketHost)
        {
            marketHost.startAll();
        }

        world.leases().onStart(this, replication);
        replication.open();
        if (null != snapshots)
        {
            world.markets().forEach((market) -> arbiter.files().onChange(market.marketId(), FileFate.MISSING));
        }
    }

    private void addFixedMarkets()
    {
        for (final MarketDefinition market : world.markets().stream().filter((each) -> !each.equals(unlistedMarket)).toList())
        {
            final MarketHistory history = disk.journal().markets().getOrCreate(market.marketId());
            final Replication.Views views = replication.addMarket(market.keptAs(history));
            owned.put(market.marketId(), views.owner());
            replicas.put(market.marketId(), views.replica());
        }
    }

    private void enableFencing()
    {
        fences = new DurableFences(disk.fences);
        storedFenceCount = 0;
        if (world.fences())
        {
            replication.enableFencing(fences);
        }
    }

    private SimRepairs connectRepairs()
    {
        final SimRepairs created = new SimRepairs(world, this, replication);
        created.agent().inbound(listen(world.network().repairsTo(nodeId), null, SimReceiver.ALL_SOURCES));
        world.nodes().stream().filter((node) -> node != this).forEach(
            (node) -> created.agent().addPeer(node.nodeId, open(world.network().repairsTo(node.nodeId), (message) -> { })));

        return created;
    }

    private boolean onAppended(final long sequence, final DirectBuffer buffer, final int offset, final int length)
    {
        if (world.mix().asksForHeld())
        {
            world.earlyAcks().onAppended(this, buffer, offset);
        }

        return true;
    }

    /** Returns whether the journal has appended entries that are not fsynced yet. */
    boolean hasUnsyncedEntries()
    {
        return isRunning() && disk.journal().appendedSequence() > disk.journal().durableSequence();
    }

    /** Reports a new snapshot to the coordinators. The process must be running. */
    void onNewestSnapshot(final long marketId)
    {
        arbiter.files().onChange(marketId, FileFate.REPLACED);
    }

    /** Returns the number of heartbeat intervals so far. */
    long beats()
    {
        return world.nowNs() / HEARTBEAT_NS;
    }

    /** Returns the watermarks that the node publishes to readers of a market. The process must be running. */
    Watermarks marks(final long marketId)
    {
        return replication.watermarks(marketId);
    }

    void onError(final Throwable error)
    {
        world.onError(this, error);
    }

    /** The node's streams, which let the simulator observe the messages that are sent. */
    private final class SimStreams implements ReplicationStreams, FollowerStreams
    {
        private final Map<Integer, SimStream> wals = new HashMap<>();

        private SimChannel walTo(final int otherNodeId)
        {
            return MarketDefinition.NOBODY == otherNodeId ?
                world.network().soloWal(nodeId) : world.network().walTo(otherNodeId);
        }

        @Override
        public OutboundStream wal(final int otherNodeId)
        {
            final SimStream stream =
                SimNode.this.open(walTo(otherNodeId), (message) -> world.wire().onOwnerSent(SimNode.this, message));
            wals.put(otherNodeId, stream);

            return stream;
        }

        @Override
        public InboundStream localWal(final int otherNodeId, final SourceListener listener)
        {
            return listen(walTo(otherNodeId), listener, wals.get(otherNodeId).sourceId());
        }

        @Override
        public InboundStream walFromOthers(final SourceListener listener)
        {
            return listen(world.network().walTo(nodeId), listener, SimReceiver.ALL_SOURCES);
        }

        @Override
        public OutboundStream acks(final int otherNodeId)
        {
            return SimNode.this.open(
                otherNodeId == nodeId ? world.network().ownAcks(nodeId) : world.network().acksTo(otherNodeId),
                (message) -> world.wire().onReplicaSent(SimNode.this, message));
        }

        @Override
        public InboundStream localAcks()
        {
            return listen(world.network().ownAcks(nodeId), null, SimReceiver.ALL_SOURCES);
        }

        @Override
        public InboundStream acksFromOthers()
        {
            return listen(world.network().acksTo(nodeId), null, SimReceiver.ALL_SOURCES);
        }

        @Override
        public OutboundStream peer(final int otherNodeId)
        {
            return SimNode.this.open(world.network().peersTo(otherNodeId), (message) -> { });
        }

        @Override
        public InboundStream peers()
        {
            return listen(world.network().peersTo(nodeId), null, SimReceiver.ALL_SOURCES);
        }

        @Override
        public OutboundStream snapshots(final int otherNodeId)
        {
            return SimNode.this.open(world.network().snapshotsTo(otherNodeId),
                (message) -> snapshots.onSent(world.node(otherNodeId), message));
        }

        @Override
        public InboundStream snapshotsFromOthers()
        {
            return listen(world.network().snapshotsTo(nodeId), null, SimReceiver.ALL_SOURCES);
        }

        @Override
        public OutboundStream statusTo(final int otherNodeId)
        {
            return SimNode.this.open(world.network().followerStatusTo(otherNodeId), (message) -> { });
        }

        @Override
        public InboundStream statusFromOthers()
        {
            return listen(world.network().followerStatusTo(nodeId), null, SimReceiver.ALL_SOURCES);
        }

        @Override
        public OutboundStream entriesTo(final int otherNodeId)
        {
            return SimNode.this.open(
                world.network().followerEntriesTo(otherNodeId), (message) -> SimFollowers.onSent(world, SimNode.this, message));
        }

        @Override
        public InboundStream entriesFromOthers()
        {
            return listen(world.network().followerEntriesTo(nodeId), null, SimReceiver.ALL_SOURCES);
        }

        @Override
        public InboundStream appends(final SourceListener listener)
        {
            return listen(world.network().appendsTo(nodeId), listener, SimReceiver.ALL_SOURCES);
        }

        @Override
        public OutboundStream outcomes(final int responseStreamId)
        {
            return world.openResponse(SimNode.this, responseStreamId);
        }
    }

    private SimStream open(final SimChannel channel, final Consumer<byte[]> observer)
    {
        final SimStream stream = channel.open(nodeId, observer);
        crashActions.add(() -> channel.sourceDied(stream));

        return stream;
    }

    private SimReceiver listen(final SimChannel channel, final SourceListener listener, final int onlySourceId)
    {
        final SimReceiver receiver = channel.listen(nodeId, listener, onlySourceId);
        crashActions.add(() -> channel.removeReceiver(receiver));

        return receiver;
    }

    /** Crashes the process. Its receivers and memory are gone immediately, and its sources end now or later. */
    void die()
    {
        world.inject(Fault.PROCESS_DEATH, () -> this + " dies");
        wake();
        close();
        leaveEndNs = 0;
        owner = null;
        marketHost = null;
        journal = null;
        owned.clear();
        replicas.clear();
        crashActions.forEach(Runnable::run);
        crashActions.clear();
        if (disk.onProcessDied())
        {
            world.inject(Fault.LOST_UNSYNCED_TAIL, () -> this + " loses entries that were not fsynced");
        }

        world.durable(nodeId).onRestart(disk.journal());
    }

    /** Closes the files that the process has open. */
    void close()
    {
        if (null != snapshots)
        {
            snapshots.close();
            snapshots = null;
        }
    }

    /** Replaces the disk with an empty one. The process must be down. */
    void replaceDisk()
    {
        world.check();
        world.inject(Fault.REPLACED_DISK, () -> "the disk of " + this + " is replaced by an empty one");
        disk = new SimDisk(world.random().nextLong(1, Long.MAX_VALUE), world.random(), world.newSnapshots());
        world.durable(nodeId).onReplaced(disk.journal());
    }

    /** Replaces the disk with a copy of another node's disk. The process must be down. */
    void copyDisk(final SimNode other)
    {
        world.check();
        disk = other.disk.copy();
        world.durable(nodeId).onReplaced(disk.journal());
    }

    /** Drops a random number of the last entries of the disk. The process must be down. */
    void loseTail()
    {
        loseEntriesAfter(disk.randomSequenceNearEnd());
    }

    void loseEntriesAfter(final long sequence)
    {
        world.check();
        world.inject(Fault.LOST_FORCED_TAIL, () -> "the disk of " + this + " loses its last entries");
        disk.loseEntriesAfter(sequence);
        world.durable(nodeId).onReplaced(disk.journal());
    }

    /** Returns the name of the node in the messages of its readers and store. Changing it changes the hash of a run. */
    String name()
    {
        return "node " + nodeId;
    }

    @Override
    public String toString()
    {
        return name();
    }

    void onMachine(final LocalMachine machine)
    {
        if (isRunning())
        {
            journal.announceReadiness();
            owner.machines().local(List.of(machine));
        }
    }
}
