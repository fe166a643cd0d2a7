package io.belay.kv.serve;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.belay.client.BelayClient;
import io.belay.fanout.AgentReader;
import io.belay.fanout.BelayReader;
import io.belay.fanout.NodeFollower;
import io.belay.fanout.ReadPosition;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.ClientShardLog;
import io.belay.kv.wire.NodeAddresses;
import io.belay.kv.wire.StoreStreams;
import io.belay.support.lock.LivenessLocks;
import io.belay.transport.AeronStreams;
import io.belay.transport.CachingNameResolver;
import io.belay.transport.Channels;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.transport.SourceListener;
import io.belay.transport.Streams;
import io.belay.transport.TransportException;
import io.belay.wake.Backoffs;
import io.belay.wake.SharedAccess;
import io.belay.wake.Sleeper;
import io.belay.wake.WakeIdleStrategy;
import io.belay.wake.YieldThrottle;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemNanoClock;

/** Runs a {@link ReplicaCycle} on Aeron, LMDB and the system clocks, until its file is replaced or the media driver is lost. */
final class StoreReplica implements ReplicaCycle.Host, AutoCloseable
{
    private static final LivenessLocks SHARED_LOCKS = new LivenessLocks(SharedAccess::grant);
    private static final long CONNECT_NS = TimeUnit.SECONDS.toNanos(1);

    private final ProcessConfig process;
    private final StoreConfig config;
    private final ShardRunner shardRunner;
    private final LmdbStore file;
    private final VersionedStore store;
    private final AeronStreams aeron;
    private final Sleeper sleeper;
    private final WakeIdleStrategy idle;
    private final Streams streams;
    private final ClientShardLog log;
    private final ReplicaCycle cycle;
    private final YieldThrottle yieldThrottle = new YieldThrottle(Thread::yield, SystemNanoClock.INSTANCE);
    private LivenessLocks.LockedFile registrationLock;
    private InboundStream localRequests;
    private InboundStream remoteRequests;
    private long driverCheckNs = System.nanoTime();

    /** @throws TransportException if no media driver is running. */
    StoreReplica(final ShardRunner shardRunner, final LmdbStore file, final VersionedStore store)
    {
        this.shardRunner = shardRunner;
        this.file = file;
        this.store = store;
        process = shardRunner.process;
        config = shardRunner.config;
        aeron = AeronStreams.connect(process.driverDirectory(), "belay-kv", CONNECT_NS, (error) -> { });
        sleeper = Sleeper.ofAgent(Path.of(process.driverDirectory()));
        idle = new WakeIdleStrategy(sleeper, Backoffs.yieldLong(), true);
        log = new ClientShardLog(this::target, shardRunner.executor);
        streams = aeron.ofThread(sleeper);
        final ReplicaCycle.Identity identity =
            new ReplicaCycle.Identity(process.node(), process.nodes(), -1 - (new SecureRandom().nextLong() >>> 2));
        cycle = new ReplicaCycle(config, identity, store, log, this, System.nanoTime());
    }

    private ClientShardLog.Target target()
    {
        return new ClientShardLog.Target(NodeAddresses.addRemoteNodes(process.nodes(),
            new BelayClient.Context().streams(aeron).aeronDirectoryName(process.driverDirectory()).node(process.node())
                .clientName("kv-" + config.name())), config.market());
    }

    @Override
    public OutboundStream open(final String endpoint, final int streamId)
    {
        final String channel = StoreStreams.toClient(endpoint);
        final boolean isLocal = endpoint.isEmpty();

        return streams.outboundSoon(
            isLocal ? channel : remoteRequests.replyChannel(channel),
            isLocal ? streamId : StoreStreams.responseStreamId(streamId),
            (error) -> shardRunner.log("cannot respond to a client: " + error.getMessage()));
    }

    /**
     * Registers the replica and subscribes to client requests.
     *
     * @throws IOException if another process serves this replica, or its address cannot be bound.
     */
    void listen() throws IOException
    {
        registrationLock = SHARED_LOCKS.tryLock(
            StoreStreams.lockFile(Path.of(process.driverDirectory()), config.name(), process.node()), CONNECT_NS);
        if (null == registrationLock)
        {
            throw new IOException("another process serves store '" + config.name() + "' for node '" + process.node() + "'");
        }

        localRequests =
            streams.inbound(Channels.ipc(), StoreStreams.requestStreamId(config.name(), process.node()), SourceListener.NONE);
        try
        {
            remoteRequests = process.address().isEmpty() ? null : CachingNameResolver.openWithRetries(() -> streams.inbound(
                Channels.udp(process.address()), StoreStreams.requestStreamId(config.name(), ""), SourceListener.NONE));
        }
        catch (final RuntimeException ex)
        {
            if (!isDriverAlive())
            {
                throw ex;
            }

            throw new IOException("cannot listen at belay.node." + process.node() + ".kv=" + process.address() + ": " +
                ex.getMessage(), ex);
        }
    }

    boolean isDriverAlive()
    {
        return aeron.isDriverAlive() && !aeron.hasEnded();
    }

    /** Runs one duty cycle, and then waits for more work. */
    void doWork() throws IOException
    {
        final long nowNs = System.nanoTime();
        final long sleepNs = cycle.doWork(nowNs, System.currentTimeMillis());
        if (nowNs - driverCheckNs >= 0)
        {
            driverCheckNs = nowNs + ReplicaCycle.PERIODIC_TASKS_NS;
            if (!aeron.isDriverAlive())
            {
                throw new TransportException(aeron.describeLoss("the media driver is gone"), aeron.loss());
            }
        }

        if (ReplicaCycle.BUSY == sleepNs)
        {
            idle.idle(1);
        }
        else
        {
            idle.idle(sleepNs);
        }
    }

    @Override
    public int pollRequests(final StoreServer server, final long nowNs)
    {
        return server.poll(localRequests, true, nowNs) + (null == remoteRequests ? 0 : server.poll(remoteRequests, false, nowNs));
    }

    @Override
    public NodeFollower openReader(final ReadPosition from)
    {
        return new AgentReader(new BelayReader.Context().aeronDirectoryName(process.driverDirectory()).node(process.node())
            .name("kv-" + config.name() + "-" + process.node()).markets(config.market())
            .positions(Map.of(config.market(), from)), sleeper);
    }

    @Override
    public String onUnreadable(final RuntimeException failure, final long txid) throws IOException
    {
        return shardRunner.onUnreadable(failure, txid);
    }

    @Override
    public void onReadable()
    {
        shardRunner.onHealthy();
    }

    @Override
    public void wakeClients()
    {
        sleeper.ring();
    }

    @Override
    public void letOthersRun()
    {
        yieldThrottle.maybeYield();
    }

    @Override
    public boolean hasTransactionSpace()
    {
        return file.hasTransactionSpace();
    }

    @Override
    public boolean mayCommit()
    {
        return file.mayCommit();
    }

    @Override
    public boolean isSnapshotDue(final boolean isOwner, final long nowNs, final long nowMs)
    {
        return shardRunner.storeSnapshotter.isDue(isOwner, nowNs, nowMs);
    }

    @Override
    public void storeSnapshot()
    {
        shardRunner.storeSnapshotter.store(file.freeze(), store.state().used());
    }

    @Override
    public long snapshotTxid()
    {
        return shardRunner.storeSnapshotter.newestTxid();
    }

    @Override
    public String snapshotProblem()
    {
        return shardRunner.storeSnapshotter.lastError();
    }

    @Override
    public void log(final String text)
    {
        shardRunner.log(text);
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(cycle, log, aeron, sleeper, registrationLock);
    }
}
