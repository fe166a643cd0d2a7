package io.belay.simulator;

import io.belay.clock.Hlc;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.NodeFollower;
import io.belay.fanout.ReadPosition;
import io.belay.kv.Statistic;
import io.belay.kv.serve.ReplicaCycle;
import io.belay.kv.serve.StoreConfig;
import io.belay.kv.serve.StoreServer;
import io.belay.kv.state.CommandResult;
import io.belay.kv.state.CorruptStoreException;
import io.belay.kv.state.MemoryStore;
import io.belay.kv.state.OrderedStore;
import io.belay.kv.state.StoreStream;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.ShardDuties;
import io.belay.replication.OwnerView;
import io.belay.sbe.kv.KvPageDecoder;
import io.belay.sbe.kv.KvStatisticsDecoder;
import io.belay.sbe.kv.KvStatisticsEncoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.OutboundStream;
import io.belay.wire.Entry;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Hosts the production {@link ReplicaCycle} for one incarnation of a store process, and checks everything that it applies. */
final class SimStoreReplica implements ReplicaCycle.Host
{
    /** The rows of the {@link Tally} for linearizable reads. */
    static final String LEASE_HIT = "lease hit";
    static final String DEGRADED_LEASE_HIT = "lease hit at W=1";
    static final String SUCCESSOR_LEASE_HIT = "lease hit after a change of owner";
    static final String LEASE_MISS = "lease miss";

    private static final int STATISTICS_LENGTH_MAX = 4096;

    final SimNode node;

    private final SimWorld world;
    private final Observer observer;
    private final long marketId;
    private final MemoryStore tables;
    private final VersionedStore store;
    private final SimShardLog log;
    private final ReplicaCycle cycle;
    private final SimReceiver requests;

    private boolean isStarting = true;
    private boolean hasSentPage;
    private long leaseHitCount;
    private long leaseMissCount;
    private boolean isCommitDue;
    private boolean isSnapshotDue;
    private long pauseEndNs;

    /** Checks what the replicas of one shard do. */
    interface Observer
    {
        SimMarket market();

        /** Returns the tables as the replica should use them. */
        default OrderedStore observe(final MemoryStore tables)
        {
            return tables;
        }

        /** Called at the start, and after each duty cycle. */
        default void onState(final SimStoreReplica replica, final VersionedStore store)
        {
        }

        /** Called when a replica that starts takes a value of the TTL clock from its wall clock. */
        default void onWallClockTrusted(final long ttlClock)
        {
        }

        void onResult(CommandResult result, VersionedStore store);

        /** Called after the results of the frame. */
        void onFrame(SimStoreReplica replica, CommittedFrame frame, VersionedStore store);

        void onSnapshot(byte[] snapshot);
    }

    SimStoreReplica(
        final SimWorld world,
        final Observer observer,
        final SimNode node,
        final MemoryStore tables,
        final StoreConfig config,
        final long session)
    {
        this.world = world;
        this.observer = observer;
        this.node = node;
        this.tables = tables;
        marketId = observer.market().definition.marketId();
        write();
        store = new VersionedStore(observer.observe(tables), marketId);
        observer.onState(this, store);
        log = new SimShardLog(world, observer.market());
        cycle = new ReplicaCycle(config, new ReplicaCycle.Identity(node.name(), List.of(), session),
            store, log, this, node.nanoTime());
        requests = world.network().toStore(observer.market(), node.nodeId).listen(node.nodeId, null, SimReceiver.ALL_SOURCES);
        world.trace(() -> this + " starts after txid " + txid());
    }

    /** Returns tables loaded from a snapshot, or empty tables if the snapshot is null. */
    static MemoryStore restore(final byte[] snapshot, final long marketId)
    {
        final MemoryStore tables = new MemoryStore();
        try
        {
            if (null != snapshot)
            {
                StoreStream.load(new ByteArrayInputStream(snapshot), marketId, tables);
                tables.commit();
            }

            return tables;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    long txid()
    {
        return store.state().txid();
    }

    ShardDuties duties()
    {
        return cycle.duties();
    }

    /** Runs instead of {@link #step} for a spare shard, and returns whether the node has a frame of it now. */
    boolean isUsed()
    {
        return cycle.isUsed(node.nanoTime());
    }

    void step()
    {
        if (world.nowNs() < pauseEndNs)
        {
            return;
        }

        final boolean wasReady = cycle.isReady();
        final long ttlByWallClock = Hlc.of(node.wallMs(), 0) - store.ttlClock().offset();
        try
        {
            cycle.doWork(node.nanoTime(), node.wallMs());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }

        observer.onState(this, store);
        if (isStarting && (wasReady || cycle.isReady()))
        {
            // The replica trusts its wall clock in the cycle in which it catches up, and in the next one.
            isStarting = !wasReady;
            observer.onWallClockTrusted(ttlByWallClock);
        }

        if (hasSentPage)
        {
            hasSentPage = false;
            countLeaseReads();
        }
    }

    /** Adds the linearizable reads of the last cycle to the tally, as the replica's statistics report them. */
    private void countLeaseReads()
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[STATISTICS_LENGTH_MAX]);
        cycle.describe(new KvStatisticsEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder()));
        final Map<Statistic, Long> values = new EnumMap<>(Statistic.class);
        final KvStatisticsDecoder.ValuesDecoder rows =
            new KvStatisticsDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()).values();
        Stream.of(Statistic.values()).forEach((statistic) -> values.put(statistic, rows.next().value()));
        for (; leaseMissCount < values.get(Statistic.LEASE_MISSES); leaseMissCount++)
        {
            world.tally().onStoreAnswer(LEASE_MISS);
        }

        final OwnerView owner = node.owned.get(marketId);
        for (; leaseHitCount < values.get(Statistic.LEASE_HITS); leaseHitCount++)
        {
            world.tally().onStoreAnswer(LEASE_HIT);
            if (null != owner && 1 == owner.w())
            {
                world.tally().onStoreAnswer(DEGRADED_LEASE_HIT);
            }

            if (SimWorld.ALPHA != node.nodeId)
            {
                world.tally().onStoreAnswer(SUCCESSOR_LEASE_HIT);
            }
        }
    }

    /** Marks the open transaction as full, so that the replica commits before its next frame. */
    void fillTransaction()
    {
        isCommitDue = true;
    }

    /** Requests a snapshot, which the replica stores once its node is the owner. */
    void requestSnapshot()
    {
        isSnapshotDue = true;
    }

    /** Serialises the tables, which also verifies the entries against their digest, as every start does. */
    private byte[] write()
    {
        final ByteArrayOutputStream stream = new ByteArrayOutputStream();
        try
        {
            StoreStream.write(tables, marketId, stream);

            return stream.toByteArray();
        }
        catch (final CorruptStoreException | IOException ex)
        {
            throw new Violation(Property.ALIKE, this + " is inconsistent: " + ex.getMessage(), ex);
        }
    }

    void pause(final long durationNs)
    {
        pauseEndNs = world.nowNs() + durationNs;
    }

    /** Crashes the replica, and returns the tables that its next incarnation will find. */
    MemoryStore die()
    {
        world.inject(Fault.PROCESS_DEATH, () -> this + " dies at txid " + txid());
        close();
        tables.crash();
        return tables;
    }

    void close()
    {
        world.network().toStore(observer.market(), node.nodeId).removeReceiver(requests);
        cycle.close();
        log.die();
    }

    @Override
    public OutboundStream open(final String endpoint, final int streamId)
    {
        return world.network().fromStore(streamId).open(node.nodeId,
            (message) -> hasSentPage |= KvPageDecoder.TEMPLATE_ID == Entry.templateId(new UnsafeBuffer(message), 0));
    }

    @Override
    public int pollRequests(final StoreServer server, final long nowNs)
    {
        return server.poll(requests, true, nowNs);
    }

    @Override
    public NodeFollower openReader(final ReadPosition from)
    {
        return new SimNodeFollower(world, node, observer.market(), from, (frame) -> observer.onFrame(this, frame, store));
    }

    @Override
    public String onUnreadable(final RuntimeException failure, final long txid)
    {
        throw failure; // This mix neither deletes frames nor accepts loss.
    }

    @Override
    public void onReadable()
    {
        // Never called, since onUnreadable does not return.
    }

    @Override
    public void onResult(final CommandResult commandResult)
    {
        observer.onResult(commandResult, store);
    }

    @Override
    public void wakeClients()
    {
        // Simulated clients do not sleep.
    }

    @Override
    public void letOthersRun()
    {
        // The simulation is single-threaded.
    }

    @Override
    public boolean hasTransactionSpace()
    {
        final boolean hasTransactionSpace = !isCommitDue;
        isCommitDue = false;
        if (!hasTransactionSpace)
        {
            world.trace(() -> this + " must commit txid " + txid());
        }

        return hasTransactionSpace;
    }

    @Override
    public boolean mayCommit()
    {
        return true;
    }

    @Override
    public boolean isSnapshotDue(final boolean isOwner, final long nowNs, final long nowMs)
    {
        return isOwner && isSnapshotDue;
    }

    @Override
    public void storeSnapshot()
    {
        world.trace(() -> this + " stores a snapshot of txid " + txid());
        isSnapshotDue = false;
        observer.onSnapshot(write());
    }

    @Override
    public long snapshotTxid()
    {
        return 0;
    }

    @Override
    public String snapshotProblem()
    {
        return "";
    }

    @Override
    public System.Logger logger()
    {
        return Loggers.to((text) -> world.trace(() -> this + " " + text));
    }

    @Override
    public String toString()
    {
        return "the replica of " + observer.market() + " at " + node;
    }
}
