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
import io.belay.kv.wire.ClientLog;
import io.belay.kv.wire.NodeAddresses;
import io.belay.kv.wire.StoreStreams;
import io.belay.support.lock.LifeLocks;
import io.belay.transport.AeronStreams;
import io.belay.transport.Channels;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.transport.PatientNames;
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
final class ServingCopy implements ReplicaCycle.Host, AutoCloseable
{
    private static final LifeLocks SHARED_LOCKS = new LifeLocks(SharedAccess::grant);
    private static final long CONNECT_NS = TimeUnit.SECONDS.toNanos(1);

    private final ProcessConfig process;
    private final StoreConfig config;
    private final Shard shard;
    private final LmdbStore file;
    private final VersionedStore store;
    private final AeronStreams aeron;
    private final Sleeper sleeper;
    private final WakeIdleStrategy idle;
    private final Streams streams;
    private final ClientLog log;
    private final ReplicaCycle cycle;
    private final YieldThrottle yieldThrottle = new YieldThrottle(Thread::yield, SystemNanoClock.INSTANCE);
    private LifeLocks.Held sign;
    private InboundStream localRequests;
    private InboundStream remoteRequests;
    private long driverCheckNs = System.nanoTime();

    /** @throws TransportException if no media driver is running. */
    ServingCopy(final Shard shard, final LmdbStore file, final VersionedStore store)
    {
        this.shard = shard;
        this.file = file;
        this.store = store;
        process = shard.process;
        config = shard.config;
        aeron = AeronStreams.connect(process.driverDirectory(), "belay-kv", CONNECT_NS, (error) -> { });
        sleeper = Sleeper.ofAgent(Path.of(process.driverDirectory()));
        idle = new WakeIdleStrategy(sleeper, Backoffs.yieldLong(), true);
        log = new ClientLog(this::target, shard.executor);
        streams = aeron.ofThread(sleeper);
        final ReplicaCycle.Identity identity =
            new ReplicaCycle.Identity(process.node(), process.nodes(), -1 - (new SecureRandom().nextLong() >>> 2));
        cycle = new ReplicaCycle(config, identity, store, log, this, System.nanoTime());
    }

    private ClientLog.Target target()
    {
        return new ClientLog.Target(NodeAddresses.reach(process.nodes(),
            new BelayClient.Context().streams(aeron).aeronDirectoryName(process.driverDirectory()).node(process.node())
                .clientName("kv-" + config.name())), config.market());
    }

    @Override
    public OutboundStream open(final String endpoint, final int streamId)
    {
        final String channel = StoreStreams.toClient(endpoint);
        final boolean isLocal = endpoint.isEmpty();

        return streams.outboundSoon(
            isLocal ? channel : remoteRequests.replyChannel(channel), isLocal ? streamId : StoreStreams.answerStreamId(streamId),
            (error) -> shard.say("cannot respond to a client: " + error.getMessage()));
    }

    /**
     * Registers the replica and subscribes to client requests.
     *
     * @throws IOException if another process serves this replica, or its address cannot be bound.
     */
    void listen() throws IOException
    {
        sign = SHARED_LOCKS.tryHold(
            StoreStreams.file(Path.of(process.driverDirectory()), config.name(), process.node()), CONNECT_NS);
        if (null == sign)
        {
            throw new IOException("another process serves store '" + config.name() + "' for node '" + process.node() + "'");
        }

        localRequests =
            streams.inbound(Channels.ipc(), StoreStreams.requestStreamId(config.name(), process.node()), SourceListener.NONE);
        try
        {
            remoteRequests = process.address().isEmpty() ? null : PatientNames.open(() -> streams.inbound(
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
            driverCheckNs = nowNs + ReplicaCycle.CHORES_NS;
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
        return shard.onUnreadable(failure, txid);
    }

    @Override
    public void onReadable()
    {
        shard.onWell();
    }

    @Override
    public void wakeClients()
    {
        sleeper.ring();
    }

    @Override
    public void letOthersRun()
    {
        yieldThrottle.letOthersRun();
    }

    @Override
    public boolean hasRoom()
    {
        return file.hasRoom();
    }

    @Override
    public boolean mayCommit()
    {
        return file.mayCommit();
    }

    @Override
    public boolean isSnapshotDue(final boolean isOwner, final long nowNs, final long nowMs)
    {
        return shard.snapshots.isDue(isOwner, nowNs, nowMs);
    }

    @Override
    public void storeSnapshot()
    {
        shard.snapshots.store(file.freeze(), store.state().used());
    }

    @Override
    public long snapshotTxid()
    {
        return shard.snapshots.newestTxid();
    }

    @Override
    public String snapshotTrouble()
    {
        return shard.snapshots.trouble();
    }

    @Override
    public void log(final String text)
    {
        shard.say(text);
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(cycle, log, aeron, sleeper, sign);
    }
}
