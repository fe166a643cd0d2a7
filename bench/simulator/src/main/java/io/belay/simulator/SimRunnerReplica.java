package io.belay.simulator;

import io.belay.client.log.LogAppender;
import io.belay.client.log.MarketConnection;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.NodeFollower;
import io.belay.fanout.ReadPosition;
import io.belay.replication.OwnerView;
import io.belay.replication.log.OwnerState;
import io.belay.runner.Replica;
import io.belay.runner.Reply;
import io.belay.runner.Role;
import io.belay.runner.SimulatedReplica;
import io.belay.runner.StateMachineException;
import io.belay.sbe.client.Command;
import io.belay.sbe.runner.MessageHeaderDecoder;
import io.belay.sbe.runner.RunnerTermDecoder;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One process of a replica of a state machine: the production duty cycle with simulated streams and background tasks. */
final class SimRunnerReplica implements SimulatedReplica.Environment
{
    private static final long TASK_NS_MAX = 400_000_000L;
    private static final long RESIGN_TIMEOUT_NS = 1_000_000_000L;
    /** A deposed primary waits this long for the log before it reports UNKNOWN. */
    private static final long DOUBT_TIMEOUT_NS = 10_000_000_000L;
    /** The checksum of the whole state takes long, so it is compared only at one frame in this many. */
    private static final int FRAMES_PER_CHECKSUM = 8;

    final SimNode node;
    final SimStateMachine machine;
    private final SimWorld world;
    private final SimRunner runner;
    private final int version;
    private final boolean isReadOnly;
    private final long instance;
    private final SimulatedReplica replica;
    private final SimReceiver localHellos;
    private final SimReceiver remoteHellos;
    private final Deque<SimRunnerHistory.Submission> unanswered = new ArrayDeque<>();
    private final List<Task> tasks = new ArrayList<>();
    private SimShardLog log;
    private SimOutputConnection outputs;
    private long ownTerm;
    private long nextSequence;
    private long deposedNs;
    private long pauseEndNs;
    private long closeEndNs;
    private boolean hasEnded;

    private record Task(long dueNs, Runnable action)
    {
    }

    /** The replica's connection for appends, which is a new one after each {@link #closeLog}. */
    private final class Log implements LogAppender
    {
        @Override
        public boolean open()
        {
            return log.open();
        }

        @Override
        public long append(final DirectBuffer buffer, final int length)
        {
            return log.append(buffer, length);
        }

        @Override
        public void poll(final Listener listener)
        {
            log.poll(listener);
        }

        @Override
        public int lengthMax()
        {
            return log.lengthMax();
        }

        @Override
        public String lastError()
        {
            return log.lastError();
        }
    }

    /** @param snapshot null to replay the whole log. */
    SimRunnerReplica(
        final SimWorld world, final SimNode node, final int version, final boolean isReadOnly, final byte[] snapshot)
    {
        this.world = world;
        this.node = node;
        this.version = version;
        this.isReadOnly = isReadOnly;
        runner = world.runner();
        instance = runner.nextInstance();
        log = runner.newLog();
        machine = new SimStateMachine(this, runner.history, version);

        final Replica.Context config = runner.newConfig().version(version);
        if (1 == version && runner.startsInFirstFormat)
        {
            SimulatedReplica.keepFirstFormat(config);
        }

        replica = new SimulatedReplica(
            isReadOnly ? config.readOnly("copy") : config, snapshot, machine, new Log(), this, instance);
        localHellos = listen(true);
        remoteHellos = listen(false);
        world.trace(() -> this + " starts with version " + version + " after txid " + replica.txid());
        world.tally().onRunnerEvent(null == snapshot ? "start without a snapshot" : "start from a snapshot");
    }

    private SimChannel helloChannel(final boolean isLocal)
    {
        return world.network().hellosTo(isReadOnly ? SimNode.NO_NODE : node.nodeId, isLocal);
    }

    private SimReceiver listen(final boolean isLocal)
    {
        return helloChannel(isLocal).listen(node.nodeId, null, SimReceiver.ALL_SOURCES);
    }

    void step()
    {
        if (hasEnded || world.nowNs() < pauseEndNs)
        {
            return;
        }

        while (!tasks.isEmpty() && world.nowNs() >= tasks.get(0).dueNs)
        {
            tasks.remove(0).action.run();
        }

        try
        {
            if (0 != closeEndNs)
            {
                replica.resign();
            }

            replica.doWork(node.nanoTime());
        }
        catch (final StateMachineException ex)
        {
            onFailure(ex);
            return;
        }

        Property.DIVERGENCE.check(0 != machine.divergedTxid() || !replica.problem().startsWith("has diverged"),
            () -> this + " " + replica.problem());
        if (0 != closeEndNs && (Role.PRIMARY != role() || world.nowNs() >= closeEndNs))
        {
            stop();
        }
    }

    private void onFailure(final StateMachineException failure)
    {
        if (failure.getCause() instanceof AssertionError violation)
        {
            throw violation;
        }

        if (StateMachineException.Code.VERSION != failure.code() || version == runner.newestVersion())
        {
            throw failure;
        }

        world.trace(() -> this + " stops: " + failure.getMessage());
        world.tally().onRunnerEvent("stopped by a newer version");
        stop();
    }

    /** See {@link SimOutputConnection#connectIfWanted}. */
    void connectOutputsIfWanted()
    {
        if (null != outputs && world.nowNs() >= pauseEndNs)
        {
            outputs.connectIfWanted();
        }
    }

    private void afterFrame(final CommittedFrame frame)
    {
        Property.PRIMARY.check(Role.PRIMARY != role() || ownTerm == term(),
            () -> this + " is still the primary of term " + ownTerm + " in term " + term());
        if (0 == machine.divergedTxid())
        {
            runner.history.onFrame(this, frame.txid(), List.of(
                machine.hash(), replica.digest(), term(), 0 == frame.txid() % FRAMES_PER_CHECKSUM ? replica.checksum() : 0));
        }
    }

    /** Submits a command if this replica is the primary. */
    void submit()
    {
        if (!hasEnded && Role.PRIMARY == role() && world.nowNs() >= pauseEndNs)
        {
            final SimRunnerHistory.Submission command = runner.history.submit("term " + ownTerm, nextSequence, ownTerm);
            if (replica.offer(command.bytes()) > 0)
            {
                nextSequence++;
                unanswered.add(command);
            }
        }
    }

    @Override
    public void onReply(final Reply reply)
    {
        Property.APPLIED_ONCE.check(Reply.Code.UNKNOWN != reply.code() || hasEnded ||
            (Role.PRIMARY != role() && world.nowNs() - deposedNs >= DOUBT_TIMEOUT_NS), () -> this + " reports " + reply);
        runner.history.onReply(unanswered.remove(), reply);
    }

    @Override
    public void onRole(final Role role)
    {
        world.trace(() -> this + " becomes " + role + " at txid " + txid());
        deposedNs = world.nowNs();
        if (Role.PRIMARY == role)
        {
            world.tally().onRunnerEvent("term");
            world.refreshDurable();
            final SimEntry frame = runner.market.committed(world).get((int)txid() - 1);
            Property.PRIMARY.check(isOwnTerm(frame), () -> this + " becomes the primary at " + frame);
            ownTerm = txid();
            nextSequence = 1;
        }
    }

    /** Returns whether a frame is this process's request for a term, and was numbered by its own node. */
    private boolean isOwnTerm(final SimEntry frame)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(frame.payload());
        return bytes.capacity() > Entry.HEADER_LENGTH && RunnerTermDecoder.TEMPLATE_ID == Entry.templateId(bytes, 0) &&
            instance == new RunnerTermDecoder().wrapAndApplyHeader(bytes, 0, new MessageHeaderDecoder()).instance() &&
            node.nodeId == world.holders(frame.marketId, frame.epoch).get(0);
    }

    @Override
    public NodeFollower openReader(final ReadPosition from)
    {
        return new SimNodeFollower(world, node, runner.market, from, this::afterFrame);
    }

    @Override
    public int nodeId()
    {
        return node.nodeId;
    }

    @Override
    public InboundStream hellos(final boolean isLocal)
    {
        return isLocal ? localHellos : remoteHellos;
    }

    @Override
    public OutboundStream openReplies(final int streamId)
    {
        return world.network().repliesTo(streamId).open(node.nodeId, (message) -> { });
    }

    @Override
    public void closeLog()
    {
        log.die();
        log = runner.newLog();
    }

    @Override
    public MarketConnection connectOutputs(final long clientId)
    {
        outputs = new SimOutputConnection(world, node, runner.outputMarket.definition.name(), clientId);
        return outputs;
    }

    @Override
    public CompletableFuture<Void> takeOver()
    {
        final CompletableFuture<Void> result = new CompletableFuture<>();
        final List<OwnerView> owners = world.ownersOf(runner.market.definition.marketId());
        final boolean isOwnerHealthy = 1 == owners.size() && OwnerState.LIVE == owners.get(0).state() && 2 == owners.get(0).w();
        if (isOwnerHealthy && node.isRunning() && !node.owns(runner.market.definition.marketId()))
        {
            final SimClient operator = world.addClient(node);
            later(() -> promote(operator));
        }

        later(() -> result.complete(null));
        return result;
    }

    private void promote(final SimClient operator)
    {
        if (operator.isReady())
        {
            world.tally().onRunnerEvent("takeover");
            operator.command(Command.PROMOTE, runner.market.definition, node, false);
        }
    }

    @Override
    public CompletableFuture<Void> storeSnapshot(final long txid, final byte[] content, final byte[] announcement)
    {
        final CompletableFuture<Void> result = new CompletableFuture<>();
        later(() ->
        {
            if (world.random().oneIn(10))
            {
                result.completeExceptionally(new IOException("the upload has failed"));
            }
            else
            {
                runner.onSnapshot(txid, version, content, announcement);
                result.complete(null);
            }
        });
        return result;
    }

    private void later(final Runnable action)
    {
        tasks.add(new Task(world.nowNs() + world.random().nextLong(TASK_NS_MAX), action));
    }

    @Override
    public long nanoTime()
    {
        return node.nanoTime();
    }

    @Override
    public long wallClockMs()
    {
        return node.wallMs();
    }

    boolean isUpgraded()
    {
        return replica.isUpgraded();
    }

    /** A deposed owner of the output market can make a primary repeat outputs. The other messages report wrong outputs. */
    @Override
    public void log(final String text)
    {
        Property.OUTPUTS.check(text.startsWith("publishes outputs"), () -> this + " " + text);
    }

    Role role()
    {
        return replica.role();
    }

    long txid()
    {
        return replica.txid();
    }

    long term()
    {
        return replica.term();
    }

    SimulatedReplica.Divergence divergence()
    {
        return replica.divergence();
    }

    boolean hasAllReplies()
    {
        return unanswered.isEmpty();
    }

    boolean hasEnded()
    {
        return hasEnded;
    }

    void pause(final long durationNs)
    {
        pauseEndNs = world.nowNs() + durationNs;
    }

    void loseNextAppend()
    {
        log.loseNextAppend();
    }

    void requestSnapshot()
    {
        replica.requestSnapshot();
    }

    void loseDriver()
    {
        world.inject(Fault.CONNECTION_RESET, () -> this + " loses its media driver");
        replica.detach();
    }

    /** Begins to close the replica. A primary resigns first. */
    void close()
    {
        world.inject(Fault.PLANNED_STOP, () -> this + " is closed");
        closeEndNs = world.nowNs() + RESIGN_TIMEOUT_NS;
    }

    private void stop()
    {
        hasEnded = true;
        replica.stop();
        Property.APPLIED_ONCE.check(hasAllReplies(), () -> this + " has stopped without replies to " + unanswered);
        release();
    }

    void kill()
    {
        world.inject(Fault.PROCESS_DEATH, () -> this + " is killed");
        hasEnded = true;
        release();
    }

    private void release()
    {
        log.die();
        helloChannel(true).removeReceiver(localHellos);
        helloChannel(false).removeReceiver(remoteHellos);
        if (null != outputs)
        {
            outputs.die();
        }
    }

    @Override
    public String toString()
    {
        return (isReadOnly ? "the read-only replica at " : "the replica at ") + node;
    }
}
