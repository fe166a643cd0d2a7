package io.belay.kv.serve;

import io.belay.client.BelayClient;
import io.belay.client.log.ClientLogAppender;
import io.belay.fanout.AgentReader;
import io.belay.fanout.BelayReader;
import io.belay.fanout.NodeFollower;
import io.belay.fanout.ReadPosition;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.kv.state.CommandResult;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.NodeAddresses;
import io.belay.kv.wire.StoreStreams;
import io.belay.support.lock.LivenessLocks;
import io.belay.support.thread.Daemons;
import io.belay.transport.AeronStreams;
import io.belay.transport.Channels;
import io.belay.transport.Connector;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.transport.ServiceStreams;
import io.belay.transport.SourceListener;
import io.belay.transport.Streams;
import io.belay.transport.TransportException;
import io.belay.wake.Backoffs;
import io.belay.wake.SharedAccess;
import io.belay.wake.Sleeper;
import io.belay.wake.YieldThrottle;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemNanoClock;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import static java.lang.System.Logger.Level.WARNING;

/** Runs a {@link ReplicaCycle} on Aeron, LMDB and the system clocks, until its file is replaced or the media driver is lost. */
final class StoreReplica implements ReplicaCycle.Host, AutoCloseable
{
    private static final LivenessLocks SHARED_LOCKS = new LivenessLocks(SharedAccess::grant);
    private static final long CONNECT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long CONNECTOR_STOP_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long UNCONFIRMED_NS_MAX = TimeUnit.SECONDS.toNanos(2);
    /** While its thread works for other replicas, one without requests or new commits runs its duty cycle at this interval. */
    private static final long IDLE_CYCLE_NS = TimeUnit.MILLISECONDS.toNanos(4);
    /** A replica without a file polls. Its pauses last at most this fraction of the time since the last request. */
    private static final int IDLE_TIME_DIVISOR = 2;
    private static final long PAUSE_NS_MIN = TimeUnit.MICROSECONDS.toNanos(50);

    private final ProcessConfig process;
    private final StoreConfig config;
    private final ShardRunner shardRunner;
    private final ReplicaThread thread;
    private final LmdbStore file;
    private final VersionedStore store;
    private final AeronStreams aeron;
    private final ReplicaThread.SharedSleeper threadSleeper;
    private final Sleeper sleeper;
    private final Streams streams;
    /** Runs the log's connection attempts. They read the driver's memory, so they must end before {@link #aeron} is closed. */
    private final ExecutorService connector = Executors.newCachedThreadPool(Daemons.factory("belay-kv connect"));
    private final ClientLogAppender log;
    private final ReplicaCycle cycle;
    private final YieldThrottle yieldThrottle = new YieldThrottle(Thread::yield, SystemNanoClock.INSTANCE);
    private LivenessLocks.LockedFile registrationLock;
    private InboundStream localRequests;
    private InboundStream remoteRequests;
    private AgentReader reader;
    private long periodicTasksNs = System.nanoTime();
    private long confirmedNs = periodicTasksNs;
    private long requestNs = periodicTasksNs;
    private long cycleNs;
    private long sleepNs = ReplicaCycle.BUSY;
    private boolean isUnconfirmedLogged;

    /**
     * @param thread null, like the file, for a replica that only calls {@link #reportProblem} or {@link #awaitFirstUse}.
     * @throws TransportException if no media driver is running.
     */
    StoreReplica(final ShardRunner shardRunner, final ReplicaThread thread, final LmdbStore file, final VersionedStore store)
    {
        this.shardRunner = shardRunner;
        this.thread = thread;
        this.file = file;
        this.store = store;
        process = shardRunner.process;
        config = shardRunner.config;
        aeron = shardRunner.driver.acquire();
        final Path driverDirectory = Path.of(process.driverDirectory());
        threadSleeper = null == thread ? null : thread.acquireSleeper(aeron, driverDirectory);
        sleeper = null == thread ? Sleeper.ofPollingAgent(driverDirectory) : threadSleeper.newReplicaSleeper();
        log = new ClientLogAppender(this::target, connector);
        streams = aeron.ofThread(sleeper);
        final ReplicaCycle.Identity identity =
            new ReplicaCycle.Identity(process.node(), process.nodes(), -1 - (new SecureRandom().nextLong() >>> 2));
        final Supplier<ReplicaCycle> newCycle = () -> new ReplicaCycle(config, identity, store, log, this, System.nanoTime());
        cycle = null == thread ? newCycle.get() : thread.call(newCycle);
        cycle.share(shardRunner.quotas);
    }

    /** Returns the name under which the node shows the replica. A market's own name may be too long for it. */
    static String clientName(final StoreConfig config)
    {
        return "kv-" + (config.isFirstShard() ? config.name() : MarketId.toHex(MarketId.of(config.market())));
    }

    private ClientLogAppender.Target target()
    {
        return new ClientLogAppender.Target(NodeAddresses.addRemoteNodes(shardRunner.process.nodes(),
            new BelayClient.Context().streams(aeron).aeronDirectoryName(process.driverDirectory()).node(process.node())
                .reportedNodes(() -> NodeAddresses.appendEndpoints(shardRunner.process.nodes())) // A reload may move a node.
                .clientName(clientName(config)).idleStrategy(Backoffs.parkAtOnce())), config.market());
    }

    @Override
    public OutboundStream open(final String endpoint, final int streamId)
    {
        return ServiceStreams.openReplies(streams, remoteRequests, endpoint, streamId,
            (error) -> shardRunner.logger().log(WARNING, "cannot respond to a client: " + error.getMessage()));
    }

    /**
     * Registers the replica and subscribes to client requests.
     *
     * @throws IOException if another process serves this replica, or its address cannot be bound.
     */
    void listen() throws IOException
    {
        registrationLock = SHARED_LOCKS.tryLock(
            StoreStreams.lockFile(Path.of(process.driverDirectory()), config.shardName(), process.node()), CONNECT_NS);
        if (null == registrationLock)
        {
            throw new IOException("another process serves store '" + config.name() + "' for node '" + process.node() + "'");
        }

        localRequests = Connector.limitToShortRequests(streams.inbound(
            Channels.ipc(), StoreStreams.requestStreamId(config.shardName(), process.node()), SourceListener.NONE));
        try
        {
            remoteRequests = process.address().isEmpty() ? null :
                ServiceStreams.listen(streams, process.address(), StoreStreams.requestStreamId(config.shardName(), ""));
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

    boolean hasIncompleteFrame()
    {
        return cycle.hasIncompleteFrame();
    }

    /** Waits while the replica's thread runs its duty cycles, until a condition is met. That thread tests the condition. */
    void serveUntil(final BooleanSupplier condition) throws IOException
    {
        thread.serve(this::doWork, threadSleeper, condition);
    }

    private long doWork() throws IOException
    {
        final long nowNs = System.nanoTime();
        final boolean maySkip = thread.isShared() && sleepNs > IDLE_CYCLE_NS && nowNs - cycleNs < IDLE_CYCLE_NS;
        if (maySkip && !cycle.pollClients(nowNs) && null != reader && reader.hasConsumedOwnerCommits())
        {
            return sleepNs - (nowNs - cycleNs);
        }

        final boolean hasRequests = nowNs == requestNs;
        cycleNs = nowNs;
        sleepNs = cycle.doWork(nowNs, System.currentTimeMillis());
        sleepNs = hasRequests ? ReplicaCycle.BUSY : sleepNs;
        if (nowNs - periodicTasksNs >= 0)
        {
            periodicTasksNs = nowNs + ReplicaCycle.PERIODIC_TASKS_NS;
            if (!aeron.isDriverAlive())
            {
                throw new TransportException(aeron.describeLoss("the media driver is gone"), aeron.loss());
            }

            checkConfirmation(nowNs);
            shardRunner.checkPositionInList();
            shardRunner.duties = cycle.duties();
        }

        sleeper.ring();

        return sleepNs;
    }

    /** Handles a node that does not confirm the replica's last frame for longer than is usual after a restart. */
    private void checkConfirmation(final long nowNs)
    {
        if (null == reader || !reader.isUnconfirmed())
        {
            confirmedNs = nowNs;
            if (isUnconfirmedLogged && cycle.isReady())
            {
                isUnconfirmedLogged = false;
                shardRunner.onHealthy();
            }
        }
        else if (nowNs - confirmedNs >= UNCONFIRMED_NS_MAX)
        {
            // The owner writes clock ceilings to an idle market only while it is open. They show whether the log has diverged.
            log.open();
            if (!isUnconfirmedLogged)
            {
                isUnconfirmedLogged = true;
                shardRunner.onProblem("is waiting for its node to confirm txid " + store.state().txid() + ", and serves no " +
                    "clients until then. The node lacks that frame, or does not know that it is committed: check 'belay status'");
            }
        }
    }

    /** Waits briefly, and returns whether the node has the shard's log now. */
    boolean awaitFirstUse()
    {
        if (cycle.isUsed(System.nanoTime()))
        {
            return true;
        }

        pause(cycle.unusedSleepNs());

        return false;
    }

    /** Returns whether {@link #awaitFirstUse} has returned true because the store must be created here. */
    boolean mustCreateStore()
    {
        return config.isFirstShard() && cycle.isOwner();
    }

    /** Tells waiting clients why the replica has failed, and then waits for more requests. */
    void reportProblem(final String problem)
    {
        cycle.reportProblem(problem, System.nanoTime());
        pause(ReplicaCycle.PERIODIC_TASKS_NS);
    }

    private void pause(final long sleepNsMax)
    {
        LockSupport.parkNanos(Math.min(sleepNsMax, Math.max(PAUSE_NS_MIN, (System.nanoTime() - requestNs) / IDLE_TIME_DIVISOR)));
    }

    @Override
    public int pollRequests(final StoreServer server, final long nowNs)
    {
        cycle.reconfigure(shardRunner.config.markets(), shardRunner.process.nodes());
        final int count =
            server.poll(localRequests, true, nowNs) + (null == remoteRequests ? 0 : server.poll(remoteRequests, false, nowNs));
        requestNs = count > 0 ? nowNs : requestNs;

        return count;
    }

    @Override
    public NodeFollower openReader(final ReadPosition from)
    {
        reader = new AgentReader(new BelayReader.Context().aeronDirectoryName(process.driverDirectory()).node(process.node())
            .name(clientName(config) + "-" + process.node()).markets(config.market())
            .positions(Map.of(config.market(), from)), sleeper);

        return reader;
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
    public void onResult(final CommandResult result)
    {
        thread.onCommand();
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
    public System.Logger logger()
    {
        return shardRunner.logger();
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(cycle, log, () -> Daemons.stop(connector, CONNECTOR_STOP_NS), localRequests, remoteRequests,
            sleeper, threadSleeper, () -> shardRunner.driver.release(aeron), registrationLock);
    }
}
