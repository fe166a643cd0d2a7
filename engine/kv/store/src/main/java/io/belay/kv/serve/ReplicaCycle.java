package io.belay.kv.serve;

import io.belay.client.log.LogAppender;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.FrameHandler;
import io.belay.fanout.LogFollower;
import io.belay.fanout.NodeFollower;
import io.belay.fanout.ReadPosition;
import io.belay.fanout.ReaderException;
import io.belay.kv.Statistic;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.kv.state.Applier;
import io.belay.kv.state.CommandResult;
import io.belay.kv.state.Intent;
import io.belay.kv.state.UnknownFormatException;
import io.belay.kv.state.UnusableLogException;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.NodeAddresses;
import io.belay.kv.wire.ShardDuties;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvReplicaInfoEncoder;
import io.belay.sbe.kv.KvShardInfoEncoder;
import io.belay.sbe.kv.KvStatisticsEncoder;
import io.belay.sbe.kv.KvStatusEncoder;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static java.lang.System.Logger.Level.ERROR;

/**
 * The duty cycle of a store replica: it reads the log, applies commands, responds to clients and commits. It reads no clock,
 * never sleeps and does not use Aeron, so the simulator runs it unchanged. Not thread-safe.
 */
public final class ReplicaCycle implements StoreServer.Replica, AutoCloseable
{
    /** Returned by {@link #doWork} if more work is expected at once. */
    static final long BUSY = -1;
    static final long PERIODIC_TASKS_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int FRAMES_MAX = 256;
    /** A duty cycle applies no further frames after this many bytes, because other replicas may be waiting for the thread. */
    private static final int BYTES_PER_CYCLE = 64 << 10;
    /** The buffered puts are written after this many bytes of frames, before they overflow and are written without a yield. */
    private static final int BYTES_PER_FLUSH = 8 << 10;
    private static final int PUTS_PER_YIELD = 4;
    private static final long CHECKPOINT_POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** A replica that has waited this long for a checkpoint is not ready, so that its clients use another one. */
    private static final long CHECKPOINT_WAIT_NS_MAX = TimeUnit.MILLISECONDS.toNanos(300);
    /** Opening a reader lists the journal's files, so it is tried less often after a failure that is likely to last. */
    private static final long LASTING_FAILURE_DELAY_NS = TimeUnit.SECONDS.toNanos(2);
    /** A standby node does not wake its replica, so the replica sleeps only this long while frames arrive or a client waits. */
    private static final long SHORT_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(5);
    /** How long after the last frame the short sleeps continue. */
    private static final long SHORT_SLEEP_PERIOD_NS = TimeUnit.SECONDS.toNanos(2);

    private final StoreConfig config;
    private final Identity identity;
    private final Host host;
    private final VersionedStore store;
    private final Applier applier;
    private final StoreMaintenance storeMaintenance;
    private final StoreServer server;
    private final StoreHealth health;
    private final HeatSampler heat;
    private final CommandStatistics commandStatistics = new CommandStatistics();
    private final FrameHandler onFrame = this::onFrame;
    private final LogFollower follower;
    private List<String> markets;
    private List<NodeAddresses> nodes;
    private String readerProblem = "";
    private boolean hasNoData;
    private boolean isAbsent;
    private boolean hasFoundFrames;
    private boolean isShardingAnnounced;
    private boolean isOperationAnnounced;
    private ShardDuties duties = ShardDuties.NONE;
    private boolean hasWaitingClients;
    private boolean isWaitingForCheckpoint;
    private int appliedBytes;
    private int flushedBytes;
    private int announcedFormat;
    private int committedFormat;
    private long committedTxid;
    private long snapshotBarrier;
    private long nowNs;
    private long committedNs;
    private long periodicTasksNs;
    private long framesNs;
    private long unblockedNs;

    /**
     * Identifies a replica.
     *
     * @param node    the node on whose machine the replica runs.
     * @param nodes   all nodes of the cluster, which the replica reports to clients.
     * @param session the session id of the replica's own frames, distinct from that of any client.
     */
    public record Identity(String node, List<NodeAddresses> nodes, long session)
    {
    }

    /** Provides the streams, files and thread of a replica. */
    public interface Host extends StoreServer.ResponseStreamFactory
    {
        /** Passes waiting requests to the server, and returns their number. */
        int pollRequests(StoreServer server, long nowNs);

        /**
         * Opens a reader of the store's market.
         *
         * @throws ReaderException if the node's log cannot be read now.
         */
        NodeFollower openReader(ReadPosition from);

        /** Handles a failure to read the log. Returns what the replica is waiting for, or throws if waiting cannot help. */
        String onUnreadable(RuntimeException failure, long txid) throws IOException;

        void onReadable();

        /** Observes each command's result before it is sent. */
        default void onResult(final CommandResult result)
        {
        }

        /** Wakes the clients to which responses were sent. */
        void wakeClients();

        /** Offers the CPU to other threads. Called between units of background work. */
        void letOthersRun();

        /** Returns whether the open transaction may grow further. */
        boolean hasTransactionSpace();

        /** Returns whether a commit can proceed without waiting for the disk. */
        boolean mayCommit();

        boolean isSnapshotDue(boolean isOwner, long nowNs, long nowMs);

        /** Stores the state that was just committed as a snapshot. */
        void storeSnapshot();

        /** Returns the txid of the newest snapshot, or 0. */
        long snapshotTxid();

        /** Returns why the last snapshot was not stored, or an empty string. */
        String snapshotProblem();

        System.Logger logger();
    }

    public ReplicaCycle(
        final StoreConfig config,
        final Identity identity,
        final VersionedStore store,
        final LogAppender log,
        final Host host,
        final long startNs)
    {
        this.config = config;
        this.identity = identity;
        this.store = store;
        this.host = host;
        markets = config.markets();
        nodes = identity.nodes();
        heat = new HeatSampler(config.heat().isSampled());
        applier = new Applier(store, this::onResult, heat);
        storeMaintenance = new StoreMaintenance(config, store, applier, log, identity.session(), startNs);
        server = new StoreServer(store, storeMaintenance, heat, host, this, startNs);
        committedTxid = store.state().txid();
        health = new StoreHealth(config, store.state(), storeMaintenance.time(), host.logger());
        announcedFormat = store.state().format();
        committedFormat = announcedFormat;
        follower = new LogFollower(() -> host.openReader(store.state().readPosition()), startNs);
        unblockedNs = startNs;
        committedNs = startNs;
        periodicTasksNs = startNs - PERIODIC_TASKS_NS;
        framesNs = startNs;
    }

    /** See {@link ReadService#share}. */
    void share(final RequestQuotas quotas)
    {
        server.reads().share(quotas);
    }

    /**
     * Runs one duty cycle.
     *
     * @param timeNs the monotonic time.
     * @param nowMs  the wall-clock time.
     * @return how long the thread may sleep in nanoseconds, or {@link #BUSY}.
     */
    public long doWork(final long timeNs, final long nowMs) throws IOException
    {
        nowNs = timeNs;
        storeMaintenance.beginCycle(follower.hasCaughtUp(), nowNs, nowMs);
        heat.beginCycle(follower.hasCaughtUp() && hasNode(), nowMs);
        final int requestCount = host.pollRequests(server, nowNs);
        final int frameCount = follow();
        unblockedNs = isWaitingForCheckpoint ? unblockedNs : nowNs;
        flush();
        if (announcedFormat != store.state().format() || isShardingAnnounced != store.routing().isSharded() ||
            isOperationAnnounced != store.routing().hasOperation())
        {
            isOperationAnnounced = store.routing().hasOperation();
            isShardingAnnounced = store.routing().isSharded();
            announcedFormat = store.state().format();
            server.announceStatus();
        }

        hasWaitingClients = server.respond(nowNs);
        storeMaintenance.doWork(isOwner());
        if (nowNs - periodicTasksNs >= PERIODIC_TASKS_NS)
        {
            periodicTasksNs = nowNs;
            runPeriodicTasks(nowMs);
        }

        framesNs = frameCount > 0 ? nowNs : framesNs;
        if (requestCount > 0 || (frameCount > 0 && isOwner()) || FRAMES_MAX == frameCount || appliedBytes >= BYTES_PER_CYCLE ||
            server.isBusy())
        {
            return BUSY;
        }

        if (isWaitingForCheckpoint)
        {
            return CHECKPOINT_POLL_NS;
        }

        final boolean useShortSleep = !isOwner() && (hasWaitingClients || nowNs - framesNs < SHORT_SLEEP_PERIOD_NS);

        return Math.min(follower.maxSleepNs(), useShortSleep ? SHORT_SLEEP_NS : PERIODIC_TASKS_NS);
    }

    /** Accepts the requests that have arrived, and returns whether any client needs a duty cycle. */
    boolean pollClients(final long timeNs)
    {
        return host.pollRequests(server, timeNs) > 0 || hasWaitingClients;
    }

    /** Runs instead of {@link #doWork} for a replica that has failed, and only tells clients about the problem. */
    void reportProblem(final String problem, final long timeNs)
    {
        readerProblem = problem;
        hasNoData = true;
        host.pollRequests(server, timeNs);
        server.respond(timeNs);
        host.wakeClients();
    }

    /**
     * Runs instead of {@link #doWork} for a replica that has no file yet, and returns whether it needs one now: because its node
     * has frames of the shard, or owns the first shard and must create the store.
     */
    public boolean isUsed(final long timeNs)
    {
        nowNs = timeNs;
        String problem = readerProblem;
        try
        {
            hasFoundFrames = follower.poll((frame) -> { }, FRAMES_MAX, nowNs) > 0;
            if (hasFoundFrames)
            {
                return true;
            }

            if (follower.isOpen())
            {
                // The entries of other markets keep arriving, so the reader is not at the head after every poll.
                isAbsent = follower.hasNode() && (isAbsent || follower.isAtHead());
                problem = "is waiting for its node";
            }
        }
        catch (final ReaderException ex)
        {
            follower.reopen(nowNs, 0);
            isAbsent = false;
            problem = "is waiting for its node: " + ex.getMessage();
        }

        if (isOwner() && config.isFirstShard())
        {
            return true;
        }

        reportProblem(isAbsent ? "does not store shard '" + config.market() + "'" : problem, timeNs);

        return false;
    }

    /** Takes over the lists that a reload can change, and tells the clients if they differ. */
    void reconfigure(final List<String> newMarkets, final List<NodeAddresses> newNodes)
    {
        final boolean isChanged = !markets.equals(newMarkets) || !nodes.equals(newNodes);
        markets = newMarkets; // Lists that are the same object are compared at once.
        nodes = newNodes;
        if (isChanged)
        {
            storeMaintenance.onMarketCount(markets.size());
            server.announceStatus();
        }
    }

    boolean hasIncompleteFrame()
    {
        return applier.hasIncompleteFrame();
    }

    /** Returns how long the thread may sleep after {@link #isUsed}, which reads only a part of the node's journal at a time. */
    long unusedSleepNs()
    {
        return Math.min(PERIODIC_TASKS_NS, follower.maxSleepNs());
    }

    /** Returns whether the replica's node owns the shard, and the replica has read all of its frames. */
    boolean isOwner()
    {
        return follower.isOwner() && !hasFoundFrames;
    }

    /** Returns the work for the lock resolver and the range mover. Allocates only if that has changed. */
    public ShardDuties duties()
    {
        final boolean hasLocks = isReady() && !store.locks().isEmpty();
        final boolean hasDecisions = isReady() && store.hasDecisions();
        final boolean needsMover = isReady() && store.routing().hasOperation();
        if (isOwner() != duties.isOwner() || hasLocks != duties.hasLocks() || hasDecisions != duties.hasDecisions() ||
            needsMover != duties.needsMover())
        {
            duties = new ShardDuties(isOwner(), hasLocks, hasDecisions, needsMover);
        }

        return duties;
    }

    /** Lets the clients have their responses first, and then writes the buffered puts. */
    private void flush()
    {
        flushedBytes = appliedBytes;
        host.wakeClients();
        while (store.flushSome(PUTS_PER_YIELD))
        {
            host.letOthersRun();
        }
    }

    private int follow() throws IOException
    {
        appliedBytes = 0;
        flushedBytes = 0;
        isWaitingForCheckpoint = false;
        try
        {
            final int count = follower.poll(onFrame, FRAMES_MAX, nowNs);
            if (!readerProblem.isEmpty() && (follower.isAtHead() || count > 0))
            {
                readerProblem = "";
                host.onReadable();
            }

            return count;
        }
        catch (final ReaderException | UnusableLogException ex)
        {
            final boolean isRetired = ex instanceof ReaderException failure && ReaderException.Code.RETIRED == failure.code();
            follower.reopen(nowNs, isRetired ? LASTING_FAILURE_DELAY_NS : 0);
            readerProblem = host.onUnreadable(ex, store.state().txid());

            return 0;
        }
        catch (final UnknownFormatException ex)
        {
            follower.reopen(nowNs, LASTING_FAILURE_DELAY_NS);
            final String problem = "has stopped after txid " + store.state().txid() + ", because " + ex.getMessage();
            if (!problem.equals(readerProblem))
            {
                host.logger().log(ERROR, problem);
            }

            readerProblem = problem;

            return 0;
        }
    }

    private void onFrame(final CommittedFrame frame)
    {
        final boolean mustCommit = appliedBytes < BYTES_PER_CYCLE && !host.hasTransactionSpace();
        isWaitingForCheckpoint = mustCommit && !host.mayCommit();
        if (isWaitingForCheckpoint || appliedBytes >= BYTES_PER_CYCLE)
        {
            follower.defer(frame);
            return;
        }

        if (mustCommit)
        {
            commit();
        }

        if (appliedBytes - flushedBytes >= BYTES_PER_FLUSH)
        {
            flush();
        }

        applier.apply(frame);
        appliedBytes += frame.length();
    }

    private void onResult(final CommandResult result)
    {
        host.onResult(result);
        server.onResult(result);
        storeMaintenance.onResult(result);
        heat.onResult(result);
        if (follower.hasCaughtUp())
        {
            commandStatistics.onResult(result);
        }
    }

    private void runPeriodicTasks(final long nowMs)
    {
        health.logChanges(isReady());
        final boolean isSnapshotDue = host.isSnapshotDue(isOwner() && isReady(), nowNs, nowMs);
        snapshotBarrier = !isSnapshotDue ? 0 : 0 == snapshotBarrier ? storeMaintenance.requestReadBarrier() : snapshotBarrier;
        if (!host.mayCommit())
        {
            return;
        }

        if (isSnapshotDue && storeMaintenance.hasPassed(snapshotBarrier))
        {
            commit();
            host.storeSnapshot();
        }
        else if (committedFormat != store.state().format() ||
            (committedTxid != store.state().txid() && nowNs - committedNs >= LmdbStore.COMMIT_NS))
        {
            commit();
        }
    }

    private void commit()
    {
        store.commit();
        committedFormat = store.state().format();
        committedTxid = store.state().txid();
        committedNs = nowNs;
    }

    /**
     * Requires at least one applied frame. The first frame sets the capacity, and the owner's replica appends it to the empty
     * market.
     */
    @Override
    public boolean isReady()
    {
        return follower.hasCaughtUp() && store.state().txid() > 0 && !isStalled();
    }

    private boolean isStalled()
    {
        return isWaitingForCheckpoint && nowNs - unblockedNs >= CHECKPOINT_WAIT_NS_MAX;
    }

    @Override
    public boolean hasNode()
    {
        return follower.hasNode();
    }

    @Override
    public long leasedPosition()
    {
        return follower.leasedPosition();
    }

    @Override
    public boolean hasConsumed(final long position)
    {
        return follower.hasConsumed(position);
    }

    @Override
    public void describe(final KvReplicaInfoEncoder info)
    {
        info.instance(identity.session()).now(storeMaintenance.time().presentTimestamp()).format((short)store.state().format())
            .newestFormat((short)StoreFormat.NEWEST);
    }

    @Override
    public void describe(final KvStatisticsEncoder statistics)
    {
        final KvStatisticsEncoder.ValuesEncoder values = statistics.valuesCount(Statistic.values().length);
        Stream.of(Statistic.values()).forEach((statistic) -> values.next().value(valueOf(statistic)));
        commandStatistics.encodePrefixes(statistics);
    }

    private long valueOf(final Statistic statistic)
    {
        if (hasNoData && Statistic.NEWEST_FORMAT != statistic)
        {
            return StoreFormat.UNKNOWN_STATISTIC;
        }
        return switch (statistic)
        {
            case FORMAT -> store.state().format();
            case NEWEST_FORMAT -> StoreFormat.NEWEST;
            case LIVE_BYTES -> store.state().liveBytes();
            case HISTORY_MS -> health.historyMs();
            case EFFECTIVE_HISTORY_MS -> health.effectiveHistoryMs();
            case LAG_MS -> TimeUnit.NANOSECONDS.toMillis(follower.lagNs(nowNs));
            case CLOCK_AHEAD_MS -> health.clockAheadMs();
            case PINS -> store.state().pinCount();
            case OLDEST_PIN_AGE_MS -> storeMaintenance.time().ageMs(applier.compactor().oldestPin());
            case LOCKS -> store.locks().intents().size();
            case OLDEST_LOCK_AGE_MS -> storeMaintenance.time().ageMs(
                store.locks().intents().values().stream().mapToLong(Intent::timestamp).min().orElse(Long.MAX_VALUE));
            case RELEASED_CLIENTS -> server.releasedClientCount();
            case CLIENTS -> server.sessionCount();
            case WATCHES -> server.reads().waitingWatchCount();
            case FAILED_APPENDS -> storeMaintenance.failedAppendCount();
            case LEASE_HITS -> server.reads().leaseHitCount();
            case LEASE_MISSES -> server.reads().leaseMissCount();
            default -> commandStatistics.count(statistic);
        };
    }

    @Override
    public boolean describe(final KvShardInfoEncoder info)
    {
        info.sharded(store.routing().isSharded() ? BooleanType.T : BooleanType.F).absent(isAbsent ? BooleanType.T : BooleanType.F)
            .changing(store.routing().hasOperation() ? BooleanType.T : BooleanType.F).markets(String.join(",", markets));

        return store.routing().isSharded() || markets.size() > 1;
    }

    @Override
    public void describe(final KvStatusEncoder status, final String problem)
    {
        status.conflicts(applier.conflictCount()).snapshotTxid(host.snapshotTxid())
            .owner(isOwner() ? BooleanType.T : BooleanType.F).node(identity.node()).market(config.market())
            .trouble(problem.isEmpty() ? describeProblem() : problem)
            .nodes(NodeAddresses.text(nodes));
    }

    @Override
    public String market()
    {
        return config.market();
    }

    /** Describes the replica's problem, if any. Clients prefix the text with a subject, so it must begin with a verb. */
    private String describeProblem()
    {
        if (!readerProblem.isEmpty())
        {
            return readerProblem;
        }

        if (follower.isOpen() && !follower.hasNode())
        {
            return "is waiting for its node";
        }

        if (follower.isUnconfirmed())
        {
            return "is waiting for its node to confirm txid " + store.state().txid() + ": check 'belay status'";
        }

        if (isStalled())
        {
            return "is waiting for its disk to store a checkpoint or a snapshot";
        }

        if (!storeMaintenance.lastError().isEmpty())
        {
            return "cannot append: " + storeMaintenance.lastError();
        }

        if (!isReady())
        {
            return !follower.hasCaughtUp() ? "is catching up with the log" :
                "is waiting for the first frame of market '" + config.market() +
                "', which 'belay kv serve' appends on the owner's machine: start it there, and check 'belay status'";
        }

        return Stream.concat(health.describeProblems(storeMaintenance.isLeftBehind()), Stream.of(host.snapshotProblem()))
            .filter((text) -> !text.isEmpty())
            .collect(Collectors.joining(". It also "));
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(follower, server);
    }
}
