package io.belay.kv.serve;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.belay.client.BelayClient;
import io.belay.fanout.AgentReader;
import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.FrameHandler;
import io.belay.fanout.ReaderException;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.kv.state.Applier;
import io.belay.kv.state.UnfitLogException;
import io.belay.kv.state.Verdict;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.ClientLog;
import io.belay.kv.wire.NodeAddresses;
import io.belay.kv.wire.StoreStreams;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvStatusEncoder;
import io.belay.support.lock.LifeLocks;
import io.belay.transport.AeronStreams;
import io.belay.transport.Channels;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.transport.PatientNames;
import io.belay.transport.SourceListener;
import io.belay.transport.Streams;
import io.belay.transport.TransportException;
import io.belay.wake.SharedAccess;
import io.belay.wake.Sleeper;
import io.belay.wake.WakeIdleStrategy;
import io.belay.wake.YieldThrottle;
import org.agrona.CloseHelper;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.SystemNanoClock;

/** A copy at work, for one life of its file and of the media driver: follows the log, applies, answers, commits, and sleeps. */
final class ServingCopy implements StoreServer.Self, AutoCloseable
{
    private static final int FRAMES_MAX = 256;
    private static final int PUTS_A_TURN = 4;
    private static final long CHORES_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long READER_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final LifeLocks SHARED_LOCKS = new LifeLocks(SharedAccess::grant);
    private static final long CONNECT_NS = TimeUnit.SECONDS.toNanos(1);
    /** A standby does not wake its copy: so long that sleeps while frames come, or a client waits. */
    private static final long NAP_NS = TimeUnit.MILLISECONDS.toNanos(5);
    /** Behind the last frame. */
    private static final long NAPS_NS = TimeUnit.SECONDS.toNanos(2);
    private static final int YIELD_COUNT = 5_000;
    /** From which on people are warned, and below which they would be warned again. */
    private static final int FULL_PERCENT = 90;
    private static final int ROOMY_PERCENT = 75;

    private final ProcessConfig process;
    private final StoreConfig config;
    private final Shard shard;
    private final LmdbStore file;
    private final VersionedStore store;
    private final Applier applier;
    private final AeronStreams aeron;
    private final Sleeper sleeper;
    private final WakeIdleStrategy idle;
    private final ClientLog log;
    private final Upkeep upkeep;
    private final StoreServer server;
    private final YieldThrottle yieldThrottle = new YieldThrottle(Thread::yield, SystemNanoClock.INSTANCE);
    private final FrameHandler onFrame = this::onFrame;
    private LifeLocks.Held sign;
    private InboundStream localRequests;
    private InboundStream remoteRequests;
    private AgentReader reader;
    private String readerTrouble = "";
    private boolean hasCaughtUp;
    private boolean isOwner;
    private boolean isSaidFull;
    private long committedTxid;
    private long foreignCount;
    private long snapshotTick;
    private long committedNs;
    private long choresNs;
    private long readerNs;
    private long framesNs;

    /** @throws TransportException when no driver runs. */
    ServingCopy(final Shard shard, final LmdbStore file, final VersionedStore store)
    {
        this.shard = shard;
        this.file = file;
        this.store = store;
        process = shard.process;
        config = shard.config;
        applier = new Applier(store, this::onVerdict);
        committedTxid = store.state().txid();
        foreignCount = store.state().foreignCount();
        aeron = AeronStreams.connect(process.driverDirectory(), "belay-kv", CONNECT_NS, (error) -> { });
        sleeper = Sleeper.ofAgent(Path.of(process.driverDirectory()));
        idle = new WakeIdleStrategy(sleeper, new BackoffIdleStrategy(0, YIELD_COUNT, 50_000, 1_000_000), true);
        final long nowNs = System.nanoTime();
        committedNs = nowNs;
        choresNs = nowNs - CHORES_NS;
        readerNs = nowNs - READER_RETRY_NS;
        framesNs = nowNs;
        log = new ClientLog(this::target, shard.executor);
        upkeep = new Upkeep(config, store, applier, log, -1 - (new SecureRandom().nextLong() >>> 2), nowNs);
        final Streams streams = aeron.ofThread(sleeper);
        server = new StoreServer(store, upkeep, (endpoint, streamId) -> toClient(streams, endpoint, streamId), this, nowNs);
    }

    private ClientLog.Target target()
    {
        return new ClientLog.Target(NodeAddresses.reach(process.nodes(),
            new BelayClient.Context().streams(aeron).aeronDirectoryName(process.driverDirectory()).node(process.node())
                .clientName("kv-" + config.name())), config.market());
    }

    private OutboundStream toClient(final Streams streams, final String endpoint, final int streamId)
    {
        final String channel = StoreStreams.toClient(endpoint);
        final boolean isLocal = endpoint.isEmpty();

        return streams.outboundSoon(
            isLocal ? channel : remoteRequests.replyChannel(channel), isLocal ? streamId : StoreStreams.answerStreamId(streamId),
            (error) -> shard.say("cannot answer a client: " + error.getMessage()));
    }

    /** @throws IOException when another process serves this copy, or its address cannot be listened at. */
    void listen() throws IOException
    {
        sign = SHARED_LOCKS.tryHold(
            StoreStreams.file(Path.of(process.driverDirectory()), config.name(), process.node()), CONNECT_NS);
        if (null == sign)
        {
            throw new IOException("another process serves store '" + config.name() + "' beside node '" + process.node() + "'");
        }

        final Streams streams = aeron.ofThread(sleeper);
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

    /** One duty cycle, and the wait behind it. */
    void doWork() throws IOException
    {
        final long nowNs = System.nanoTime();
        final int requestCount = server.poll(localRequests, true, nowNs) +
            (null == remoteRequests ? 0 : server.poll(remoteRequests, false, nowNs));
        final int frameCount = follow(nowNs);
        sleeper.ring();
        while (store.flushSome(PUTS_A_TURN))
        {
            yieldThrottle.letOthersRun();
        }

        final boolean isAwaited = server.answer(nowNs);
        upkeep.doWork(isOwner, nowNs, System.currentTimeMillis());
        if (nowNs - choresNs >= CHORES_NS)
        {
            choresNs = nowNs;
            doChores(nowNs);
        }

        framesNs = frameCount > 0 ? nowNs : framesNs;
        final long patienceNs = null == reader ? Long.MAX_VALUE : reader.patienceNs();
        if (requestCount > 0 || (frameCount > 0 && isOwner) || FRAMES_MAX == frameCount)
        {
            idle.idle(1);
        }
        else
        {
            final boolean isToNap = !isOwner && (isAwaited || nowNs - framesNs < NAPS_NS);
            idle.idle(Math.min(patienceNs, isToNap ? NAP_NS : CHORES_NS));
        }
    }

    private int follow(final long nowNs) throws IOException
    {
        if (null == reader && nowNs - readerNs < READER_RETRY_NS)
        {
            return 0;
        }

        try
        {
            if (null == reader)
            {
                reader = new AgentReader(new BelayReader.Context().aeronDirectoryName(process.driverDirectory())
                    .node(process.node()).name("kv-" + config.name() + "-" + process.node()).markets(config.market())
                    .positions(Map.of(config.market(), store.state().place())), sleeper);
            }

            // Asked first: a node that becomes the owner afterwards may know of more than was read.
            final boolean isAtOwner = reader.isAtOwner();
            final int count = reader.poll(onFrame, FRAMES_MAX);
            final boolean isAtHead = reader.isAtHead();
            hasCaughtUp |= isAtHead;
            isOwner = isAtOwner && (isOwner || isAtHead);
            if (!readerTrouble.isEmpty() && (isAtHead || count > 0))
            {
                readerTrouble = "";
                shard.onWell();
            }

            return count;
        }
        catch (final ReaderException | UnfitLogException ex)
        {
            CloseHelper.quietClose(reader);
            reader = null;
            readerNs = nowNs;
            isOwner = false;
            readerTrouble = shard.onUnreadable(ex, store.state().txid());
            // What it holds is true, but falls behind for as long as this lasts.
            hasCaughtUp = false;

            return 0;
        }
    }

    private void onFrame(final CommittedFrame frame)
    {
        if (!file.hasRoom())
        {
            commit(); // It waits for the disk, if it must: no frame is ever left out.
        }

        applier.apply(frame);
    }

    private void onVerdict(final Verdict verdict)
    {
        server.onVerdict(verdict);
        upkeep.onVerdict(verdict);
    }

    private void doChores(final long nowNs)
    {
        if (!aeron.isDriverAlive())
        {
            throw new TransportException(aeron.describeLoss("the media driver is gone"), aeron.loss());
        }

        if (store.state().foreignCount() > 2 * foreignCount) // Ever more seldom.
        {
            foreignCount = store.state().foreignCount();
            shard.say("passes over frames that are no commands, " + foreignCount + " by now: somebody else appends to market '" +
                config.market() + "'");
        }

        final boolean wasFull = isSaidFull;
        isSaidFull = isReady() && isFilled(wasFull ? ROOMY_PERCENT : FULL_PERCENT);
        if (isSaidFull && !wasFull)
        {
            shard.say(fullInWords());
        }

        final boolean isSnapshotDue = shard.snapshots.isDue(isOwner && isReady(), nowNs, System.currentTimeMillis());
        snapshotTick = !isSnapshotDue ? 0 : 0 == snapshotTick ? upkeep.askForTick() : snapshotTick;
        if (!file.mayCommit())
        {
            return;
        }

        if (isSnapshotDue && upkeep.hasPassed(snapshotTick))
        {
            commit();
            shard.snapshots.store(file.freeze(), store.state().used());
        }
        else if (committedTxid != store.state().txid() && nowNs - committedNs >= LmdbStore.COMMIT_NS)
        {
            commit();
        }
    }

    private void commit()
    {
        store.commit();
        committedTxid = store.state().txid();
        committedNs = System.nanoTime();
    }

    /** The first frame is the capacity, which only the owner's copy writes, and only into an empty market. */
    @Override
    public boolean isReady()
    {
        return hasCaughtUp && store.state().txid() > 0;
    }

    @Override
    public void describe(final KvStatusEncoder status)
    {
        status.conflicts(applier.conflictCount()).snapshotTxid(shard.snapshots.newestTxid())
            .owner(isOwner ? BooleanType.T : BooleanType.F).node(process.node()).market(config.market()).trouble(trouble())
            .nodes(NodeAddresses.text(process.nodes()));
    }

    private String trouble()
    {
        if (!readerTrouble.isEmpty())
        {
            return readerTrouble;
        }

        if (null != reader && reader.nodeName().isEmpty())
        {
            return "waits for its node";
        }

        if (!upkeep.trouble().isEmpty())
        {
            return "cannot append: " + upkeep.trouble();
        }

        if (!isReady())
        {
            return !hasCaughtUp ? "catches up with the log" : "waits for the first frame of market '" + config.market() +
                "', which 'belay kv serve' appends beside its owner: start it there, and look at 'belay status'";
        }

        if (store.state().capacity() > config.capacity())
        {
            return "has a smaller file than the owner's copy: raise belay.kv." + config.name() + ".size";
        }

        final String ofSnapshots = shard.snapshots.trouble();

        return !isFilled(FULL_PERCENT) ? ofSnapshots : fullInWords() + (ofSnapshots.isEmpty() ? "" : ". It also " + ofSnapshots);
    }

    private boolean isFilled(final int percent)
    {
        return 0 != store.state().capacity() && store.state().used() >= store.state().capacity() / 100 * percent;
    }

    private String fullInWords()
    {
        return "is " + 100 * store.state().used() / store.state().capacity() + " % full. It refuses puts that do not fit, " +
            "and from 112 % on its oldest history goes early: raise belay.kv." + config.name() +
            ".size, shorten its history, or compact it";
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(reader, server, log, aeron, sleeper, sign);
    }
}
