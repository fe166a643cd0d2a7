package io.belay.runner;

import io.belay.client.RefusalCode;
import io.belay.client.log.LogAppender;
import io.belay.client.log.MarketConnection;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.FrameHandler;
import io.belay.fanout.LogFollower;
import io.belay.fanout.NodeFollower;
import io.belay.fanout.ReadPosition;
import io.belay.fanout.ReaderException;
import io.belay.sbe.runner.MessageHeaderDecoder;
import io.belay.sbe.runner.RunnerReplicaEncoder;
import io.belay.sbe.runner.RunnerReplyDecoder;
import io.belay.sbe.runner.RunnerTickDecoder;
import io.belay.wire.Epoch;
import org.agrona.DirectBuffer;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The duty cycle of a replica: it follows the log, applies it, decides on the role, and responds to gateways. It does not use
 * Aeron or the system clocks and never sleeps, so the simulator runs it unchanged. Not thread-safe.
 */
final class RunnerCycle implements FrameApplier.Listener
{
    private static final int FRAMES_MAX = 256;
    /** A standby's node does not wake its replica. */
    private static final long STANDBY_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long SHORT_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long PERIODIC_TASKS_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** How long a deposed primary waits for the log to show which of its own commands were applied. */
    private static final long DOUBT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);
    /**
     * A node does not appear as the owner while it begins a new epoch, as when the other node leaves or rejoins. The primary
     * keeps its role for this long, unless the log shows first that its term has ended.
     */
    private static final long NEW_EPOCH_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);
    /** A primary appends a tick twice a second. */
    private static final long TICK_AGE_MAX_NS = TimeUnit.SECONDS.toNanos(2);
    private static final String OTHER_OUTPUT_MARKET = "has another output market than the primary, and would publish there " +
        "after a failover: check Replica.Context.outputMarket";
    private static final String JOURNAL_FULL = RefusalCode.JOURNAL_UNAVAILABLE.name();
    private static final String NO_NODE = "is waiting for its node: check 'belay status'";

    private final Replica.Context config;
    private final ReplicatedState state;
    private final StateMachine machine;
    private final LogAppender log;
    private final Host host;
    private final long instance;
    private final FrameApplier applier;
    private final FrameHandler onFrame;
    private final LogFollower follower;
    private final GatewayServer server;
    private final QueryServer queries;
    private final ClockMeasurement clock;
    private final StoredOutputs storedOutputs;
    private final PrimaryDuties duties;
    /** The commands that this replica has submitted as the primary. */
    private final CommandWindow commands;
    private final SnapshotScheduler snapshots;
    private final Takeover takeover;
    private final Reply reply = new Reply();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final RunnerReplyDecoder replyDecoder = new RunnerReplyDecoder();
    private volatile Role role = Role.RECOVERING;
    private boolean hasSeenTick;
    private long lastTickNs;
    private boolean isLogUsed;
    private boolean isResigning;
    private boolean isResignationSent;
    private long lastOutputToStore;
    private boolean isStopping;
    private String readerProblem = "";
    private long nowNs;
    private long periodicTasksNs;
    private long ownerSeenNs;
    private long deposedNs;
    private long applyNs;

    /** Provides the streams, the clock and the background work of a replica. */
    interface Host extends GatewayServer.Host, SnapshotScheduler.Host
    {
        /** @throws ReaderException if the log cannot be read now. */
        NodeFollower openReader(ReadPosition from);

        /** Returns the id of the node that the last reader has followed. */
        int nodeId();

        /** Passes the waiting hellos to the server, and returns their number. */
        int pollHellos(GatewayServer server, long nowNs);

        /** Wakes the gateways to which something was sent. */
        void wakeGateways();

        /** Closes the connection for appends, and discards what it would resend. The next append opens it again. */
        void closeLog();

        /** Returns a new connection to the output market, which resends its appends in order after a change of owner. */
        MarketConnection connectOutputs(long clientId);

        /** Moves the market to this replica's node in the background, provided that both of its nodes are healthy. */
        CompletableFuture<Void> takeOver();

        /** Receives the reply to a command that was passed to {@link RunnerCycle#offer}. */
        void onReply(Reply reply);

        /** Called before the state machine learns of a new role. */
        void onRole(Role role);

        long nanoTime();

        long wallClockMs();

        /** Returns the logger. Each text follows the replica's name, so it begins with a verb. */
        System.Logger logger();
    }

    /**
     * @param state    the result of {@link SnapshotFormat#start}.
     * @param instance a random number other than 0, which identifies this run of the replica.
     */
    RunnerCycle(
        final Replica.Context config,
        final ReplicatedState state,
        final StateMachine machine,
        final LogAppender log,
        final Host host,
        final long instance)
    {
        this.config = config;
        this.state = state;
        this.machine = machine;
        this.log = log;
        this.host = host;
        this.instance = instance;
        nowNs = host.nanoTime();
        periodicTasksNs = nowNs;
        applier = new FrameApplier(
            state, machine, config.version, config.isReadOnly || null != config.outputMarket, config.skipList(), this);
        onFrame = this::onFrame;
        follower = new LogFollower(() -> host.openReader(state.readPosition()), nowNs);
        queries = new QueryServer(state, machine, follower, log, instance, config.usesReadLease);
        server = new GatewayServer(state, config.market, host, queries, instance, nowNs);
        clock = new ClockMeasurement(state);
        storedOutputs = new StoredOutputs(state);
        duties = new PrimaryDuties(config, state, applier, log, clock, instance);
        commands = new CommandWindow(log);
        snapshots = new SnapshotScheduler(config, state, machine, applier, host);
        takeover = new Takeover(config.takeoverAfter.toNanos(), host::takeOver, nowNs);
    }

    /** Thread-safe. */
    Role role()
    {
        return role;
    }

    /**
     * Runs one duty cycle, and returns the number of frames and messages that it has handled.
     *
     * @throws StateMachineException if the replica must {@link #stop}.
     */
    int doWork(final long timeNs)
    {
        nowNs = timeNs;
        final int helloCount = host.pollHellos(server, nowNs);
        final int frameCount = follow();
        updateRole();
        final int replyCount = server.respond(role, nowNs) + queries.doWork(Role.PRIMARY == role, nowNs);
        host.wakeGateways();
        clock.observe(host.nanoTime(), host.wallClockMs());
        if (Role.PRIMARY == role || (follower.isOwner() && !config.isReadOnly))
        {
            isLogUsed = true;
            if (Role.PRIMARY == role)
            {
                commands.poll(nowNs);
                duties.doWork(nowNs);
            }
            else if (!isResigning)
            {
                duties.requestTerm(host.nodeId(), nowNs);
            }

            log.flush();
        }

        if (nowNs - periodicTasksNs >= 0)
        {
            periodicTasksNs = nowNs + PERIODIC_TASKS_NS;
            runPeriodicTasks();
        }

        return helloCount + frameCount + replyCount;
    }

    /** Returns whether the next duty cycle should follow at once. A standby lets frames accumulate, to save CPU time. */
    boolean isBusy(final int work)
    {
        return work >= FRAMES_MAX || (work > 0 && follower.isOwner());
    }

    /** Returns how long the thread may sleep if nothing wakes it. */
    long sleepNs()
    {
        final long sleepNs;
        if (Role.PRIMARY == role)
        {
            sleepNs = Math.min(duties.sleepNs(nowNs),
                server.isBackPressured() || commands.hasUnsent() || !queries.isEmpty() ? SHORT_SLEEP_NS : PERIODIC_TASKS_NS);
        }
        else
        {
            sleepNs = follower.isOwner() || config.isReadOnly ? SHORT_SLEEP_NS : STANDBY_SLEEP_NS;
        }

        return Math.min(sleepNs, follower.maxSleepNs());
    }

    private void onFrame(final CommittedFrame frame)
    {
        applier.apply(frame);
        if (state.txid == applier.divergence().hash.txid && Role.STANDBY == role)
        {
            scheduleSnapshots();
        }
    }

    private int follow()
    {
        try
        {
            final long stepCount = applier.stepCount();
            final int count = follower.poll(onFrame, FRAMES_MAX, nowNs);
            applyNs += stepCount == applier.stepCount() ? 0 : host.nanoTime() - nowNs;
            readerProblem = follower.isOpen() ? "" : readerProblem;

            return count;
        }
        catch (final ReaderException ex)
        {
            onUnreadable(ex);
            follower.reopen(nowNs, 0);

            return 0;
        }
        catch (final RuntimeException ex)
        {
            throw StateMachineException.of(ex); // A frame may be half applied, so the caller must not try to continue.
        }
    }

    /** Throws unless waiting can help. A server refuses a reader while it is full, and a node only for a duplicate name. */
    private void onUnreadable(final ReaderException failure)
    {
        final ReaderException.Code code = failure.code();
        if (ReaderException.Code.NO_NODE == code || ReaderException.Code.INTERRUPTED == code ||
            (ReaderException.Code.REFUSED == code && null != config.server))
        {
            readerProblem = "is waiting for its node: " + failure.getMessage();
        }
        else if (ReaderException.Code.REFUSED == code || ReaderException.Code.REPLACED == code)
        {
            throw new StateMachineException(StateMachineException.Code.NAME_IN_USE, failure.getMessage(), failure);
        }
        else
        {
            throw new StateMachineException(StateMachineException.Code.LOG, "the log cannot be read after txid " + state.txid +
                ". A restart of the replica loads the newest snapshot. The reason is: " + failure.getMessage(), failure);
        }
    }

    private void updateRole()
    {
        ownerSeenNs = follower.isOwner() ? nowNs : ownerSeenNs;
        if (!follower.isOwner() && (Role.PRIMARY != role || !follower.hasNode() || nowNs - ownerSeenNs >= NEW_EPOCH_TIMEOUT_NS))
        {
            stepDown();
        }

        if (Role.RECOVERING == role && follower.hasCaughtUp() && (config.isReadOnly || !follower.isOwner()))
        {
            announce(config.isReadOnly ? Role.READ_ONLY : Role.STANDBY);
        }
    }

    /** Stops appending. A command that is not in the log by now is never sent again. */
    private void stepDown()
    {
        if (isLogUsed)
        {
            isLogUsed = false;
            duties.end();
            host.closeLog();
        }

        if (Role.PRIMARY == role)
        {
            deposedNs = nowNs;
            announce(isStopping ? Role.STOPPED : Role.STANDBY);
        }
    }

    private void announce(final Role next)
    {
        role = next;
        host.onRole(next);
        try
        {
            machine.onRole(next);
        }
        catch (final Exception | Error ex)
        {
            throw new StateMachineException(StateMachineException.Code.APPLICATION, "onRole(" + next + ") has thrown " + ex, ex);
        }
    }

    @Override
    public void onTermStarted()
    {
        takeover.onPrimaryFrame();
        duties.onApplied(nowNs);
        if (instance == state.termInstance && follower.isOwner())
        {
            isLogUsed = true;
            commands.start(-state.term, 1, false);
            clock.observe(host.nanoTime(), host.wallClockMs());
            duties.begin(this::newOutputWriter, nowNs);
            announce(Role.PRIMARY);
        }
    }

    private OutputWriter newOutputWriter()
    {
        return null == config.outputMarket ? null : new OutputWriter(state,
            host.connectOutputs(OutputWriter.clientId(config.market, state.outputsId)), config.outputMarket, host.logger(),
                nowNs);
    }

    @Override
    public void onTermEnded()
    {
        if (Role.PRIMARY == role)
        {
            stepDown();
        }

        completeAll(Reply.Code.NOT_PRIMARY);
    }

    @Override
    public void onTick()
    {
        lastTickNs = nowNs;
        hasSeenTick = true;
        takeover.onPrimaryFrame();
        duties.onApplied(nowNs);
        storedOutputs.trim(Role.RECOVERING != role && duties.hasCheckedOutputs());
        if (instance != state.termInstance)
        {
            clock.onTickOfOtherPrimary();
        }
    }

    @Override
    public void onBarrier(final RunnerTickDecoder frame)
    {
        queries.onBarrier(frame);
    }

    @Override
    public void onSnapshotRequested(final boolean isAtPrimary)
    {
        if (!isAtPrimary)
        {
            snapshots.makeDue();
        }
        else if (Role.PRIMARY == role)
        {
            snapshots.request(new CompletableFuture<>());
        }
    }

    @Override
    public void onPrimaryReply(final DirectBuffer buffer, final int offset)
    {
        if (instance == state.termInstance && !commands.isEmpty() && state.termSequence == commands.answered() + 1)
        {
            commands.removeOldest();
            host.onReply(reply.wrap(replyDecoder.wrapAndApplyHeader(buffer, offset, header)));
        }
    }

    private void completeAll(final Reply.Code code)
    {
        while (!commands.isEmpty())
        {
            host.onReply(reply.empty(code, commands.removeOldest()));
        }
    }

    /** Submits a command for the current term. Returns its sequence, or a negative constant of {@link Replica}. */
    long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        return Role.PRIMARY == role && !isResigning ? commands.offer(buffer, offset, length) : Replica.NOT_PRIMARY;
    }

    private void runPeriodicTasks()
    {
        if (Role.PRIMARY != role && nowNs - deposedNs >= DOUBT_TIMEOUT_NS)
        {
            completeAll(Reply.Code.UNKNOWN);
        }

        if (!config.isReadOnly && !isResigning)
        {
            takeover.doWork(Role.STANDBY == role && follower.hasNode() && follower.hasCaughtUp() && !follower.isOwner() &&
                follower.lagNs(nowNs) < PERIODIC_TASKS_NS * 10 && !applier.divergence().hasDiverged() &&
                !follower.isAtFollower(), state.hasResigned, nowNs);

            scheduleSnapshots();
        }
    }

    private void scheduleSnapshots()
    {
        // A primary also steps down while its own node restarts. Until another replica has begun a term, a snapshot here
        // would delay the commands of this replica's next term.
        final boolean isBetweenOwnTerms = Role.STANDBY == role && instance == state.termInstance;
        // While the journal is full, the replica beside the owner cannot even begin its term.
        final boolean isJournalFull = isLogUsed && log.lastError().contains(JOURNAL_FULL);
        // A replica beside a follower would only pause together with the standby's, and store the same snapshot again.
        final Role duty = Role.STANDBY == role && follower.isAtFollower() ? Role.READ_ONLY :
            isBetweenOwnTerms || isJournalFull ? Role.PRIMARY : role;
        snapshots.doWork(duty, isJournalFull, nowNs);
        if (Role.PRIMARY == role && snapshots.takeNeedsHash(nowNs))
        {
            duties.requestHash();
        }
    }

    void requestSnapshot(final CompletableFuture<Long> result)
    {
        snapshots.request(result);
    }

    /**
     * Ends the term of a primary that is being closed, once its own commands and the outputs so far are stored. It accepts no
     * further commands of its own. Call this between duty cycles until the role has changed.
     */
    void resign()
    {
        lastOutputToStore = isResigning ? lastOutputToStore : state.outputs.last();
        isResigning = true;
        if (Role.PRIMARY == role && !isResignationSent && commands.isEmpty() && duties.hasStoredOutputsUpTo(lastOutputToStore))
        {
            isResignationSent = duties.resign(nowNs);
        }
    }

    /** Releases everything that depends on the media driver, because it is lost. Later duty cycles open it again. */
    void detach(final String problem)
    {
        readerProblem = problem;
        follower.reopen(nowNs, 0);
        server.close();
        stepDown();
    }

    /** Runs instead of {@link #doWork} while there is no media driver. */
    void waitForDriver(final long timeNs)
    {
        nowNs = timeNs;
        runPeriodicTasks();
    }

    /** Ends the replica. The commands that have no reply complete as UNKNOWN. */
    void stop(final StateMachineException reason)
    {
        isStopping = true;
        follower.close();
        server.close();
        snapshots.stop(reason);
        try
        {
            stepDown();
            if (Role.STOPPED != role)
            {
                announce(Role.STOPPED);
            }
        }
        finally
        {
            completeAll(Reply.Code.UNKNOWN);
        }
    }

    /** Returns whether the replica is the standby of a running primary at another node. */
    boolean followsOtherNode(final long timeNs)
    {
        return Role.STANDBY == role && hasSeenTick && timeNs - lastTickNs < TICK_AGE_MAX_NS && state.isTermOpen &&
            follower.hasNode() && Epoch.nodeId(state.termEpoch) != host.nodeId();
    }

    /** Returns the most important problem, or an empty string. The text begins with a verb. */
    String problem()
    {
        if (applier.divergence().hasDiverged())
        {
            return applier.divergence().problem();
        }

        if (!follower.hasNode())
        {
            return follower.isOpen() ? NO_NODE : readerProblem;
        }

        if (isLogUsed && !log.lastError().isEmpty())
        {
            return "cannot append: " + log.lastError();
        }

        if (Role.STANDBY == role && duties.hasOtherOutputMarket())
        {
            return OTHER_OUTPUT_MARKET;
        }

        return !duties.problem().isEmpty() ? duties.problem() : !takeover.problem().isEmpty() ? takeover.problem() :
            !snapshots.problem().isEmpty() || Role.PRIMARY != role ? snapshots.problem() : clock.problem();
    }

    /** Encodes the fixed fields of the replica's status that do not depend on its process. */
    void describe(final RunnerReplicaEncoder status, final long timeNs, final long nowMs)
    {
        status.txid(state.txid).lagNs(follower.isAtHead() ? 0 : follower.lagNs(timeNs)).applyCount(applier.stepCount())
            .applyNs(applyNs).snapshotTxid(snapshots.newestTxid())
            .snapshotAgeMs(0 == state.term ? 0 : snapshots.ageMs(nowMs, timeNs))
            .snapshotIntervalMs(config.snapshotInterval.toMillis()).timerCount(state.timerCount())
            .pendingOutputCount(state.outputs.size()).foreignFrameCount(state.foreignFrameCount)
            .divergedFromTxid(applier.divergence().fromTxid()).divergedToTxid(applier.divergence().toTxid())
            .gatewayCount(state.gateways.size()).applicationVersion(config.version).logVersion(state.version).role(role.code());
    }
}
