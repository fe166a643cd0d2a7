package io.belay.simulator;

import io.belay.runner.Gateway;
import io.belay.runner.Message;
import io.belay.runner.Reply;
import io.belay.runner.SimulatedGateway;
import io.belay.runner.StateMachineException;
import io.belay.transport.ServerConnection;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** One process of a gateway. It reaches the replica on its own machine directly, and every replica over the network as well. */
final class SimGateway
{
    /** A first sequence that no market has reached. */
    static final long UNKNOWN_SEQUENCE = 1_000_000;

    private static final Duration SESSION_TIMEOUT = Duration.ofMillis(1_500);
    private static final int UNANSWERED_MAX = 24;
    private static final String ENDPOINT = "192.0.2.1:1";

    /** Empty for an anonymous gateway. */
    final String name;
    private final SimWorld world;
    private final SimRunnerHistory history;
    private final long instance;
    private final long firstSequence;
    private final SimShardLog log;
    private final SimulatedGateway gateway;
    /** The commands by sequence, including those that the previous process has recorded. */
    private final Map<Long, SimRunnerHistory.Submission> commands = new HashMap<>();
    private final Deque<SimRunnerHistory.Submission> unanswered = new ArrayDeque<>();
    private final List<SimReceiver> receivers = new ArrayList<>();
    private final List<Runnable> closeActions = new ArrayList<>();
    /** For each query, the number of steps that had been applied anywhere when it was submitted. */
    private final Deque<Integer> queries = new ArrayDeque<>();
    private long answered;
    private long lastMessage;
    private long deliveredTxid;
    private long pauseEndNs;
    private boolean mayBeReplaced;
    private boolean hasEnded;

    /**
     * @param former        the previous process with this name, or null.
     * @param firstSequence 0 to continue after the last command that was applied.
     */
    SimGateway(final SimWorld world, final String name, final SimGateway former, final long firstSequence)
    {
        this.world = world;
        this.name = name;
        this.firstSequence = firstSequence;
        history = world.runner().history;
        instance = world.runner().nextInstance();
        log = world.runner().newLog();
        answered = null == former ? 0 : former.answered;

        // The timeout is so long that it cannot hide a gateway that is stuck.
        final Gateway.Context config = new Gateway.Context()
            .market(world.runner().market.definition.name()).timeout(Duration.ofDays(365)).replyHandler(this::onReply);
        if (!name.isEmpty())
        {
            config.name(name);
        }

        config.answerHandler(this::onAnswer);
        if (!world.runner().startsInFirstFormat)
        {
            config.messageHandler(this::onMessage).sessionTimeout(SESSION_TIMEOUT);
            if (!name.isEmpty())
            {
                // The application may not have recorded the last messages.
                lastMessage = null == former ? 0 : Math.max(0, former.lastMessage - world.random().nextInt(4));
                config.firstMessage(lastMessage + 1);
            }
        }

        if (0 != firstSequence)
        {
            config.firstSequence(firstSequence);
            commands.putAll(former.commands);
        }

        final SimNode home = world.random().any(world.nodes());
        final SortedMap<Integer, ServerConnection> connections = new TreeMap<>();
        connect(connections, home, home, true);
        world.nodes().forEach((node) -> connect(connections, home, node, false));
        gateway = new SimulatedGateway(config, connections, log, instance, world.nowNs());
        world.trace(() -> this + " starts at " + home + " with first sequence " + firstSequence);
    }

    private void connect(
        final SortedMap<Integer, ServerConnection> connections, final SimNode home, final SimNode to, final boolean isLocal)
    {
        final int streamId = (int)instance + connections.size();
        final SimChannel hellos = world.network().hellosTo(to.nodeId, isLocal);
        final SimChannel replies = world.network().repliesTo(streamId);
        final SimStream stream = hellos.open(home.nodeId, (message) -> { });
        final SimReceiver receiver = replies.listen(home.nodeId, null, SimReceiver.ALL_SOURCES);
        receivers.add(receiver);
        connections.put(streamId, new ServerConnection(stream, receiver, isLocal ? "" : ENDPOINT));
        closeActions.add(() ->
        {
            hellos.sourceDied(stream);
            replies.removeReceiver(receiver);
            replies.sources().forEach(SimStream::disconnect);
        });
    }

    /** Records that another process with the same name has started. Until this one has a session, it may still replace that. */
    void onSuccessor(final SimGateway successor)
    {
        mayBeReplaced = true;
        successor.mayBeReplaced |= !gateway.isOpened();
    }

    void step()
    {
        if (hasEnded || world.nowNs() < pauseEndNs)
        {
            return;
        }

        gateway.poll(world.nowNs());
        final StateMachineException failure = gateway.failure();
        if (null != failure)
        {
            world.trace(() -> this + " ends: " + failure.getMessage());
            world.tally().onRunnerEvent("gateway ended as " + failure.code());
            Property.SESSION.check(StateMachineException.Code.REPLACED == failure.code() ? mayBeReplaced :
                StateMachineException.Code.SESSION_CLOSED == failure.code() ? world.runner().maySessionsTimeOut() :
                StateMachineException.Code.UNKNOWN_SEQUENCE == failure.code() && UNKNOWN_SEQUENCE == firstSequence,
                () -> this + " ends without reason as " + failure.code() + ": " + failure.getMessage());
            end();
        }
    }

    /** Submits the next command, which is a retry if the previous process has submitted one with that sequence. */
    void submit()
    {
        if (!hasEnded && gateway.isOpened() && world.nowNs() >= pauseEndNs && unanswered.size() < UNANSWERED_MAX)
        {
            final long sequence = gateway.nextSequence();
            final SimRunnerHistory.Submission command =
                commands.computeIfAbsent(sequence, (key) -> history.submit(name.isEmpty() ? toString() : name, key, 0));
            Property.SESSION.checkEqual(sequence, gateway.offer(command.bytes()), () -> "the sequence of " + command);
            unanswered.add(command);
            if (gateway.query(command.bytes()) > 0)
            {
                queries.add(history.stepCount());
            }
        }
    }

    private void onAnswer(final Reply answer)
    {
        final int stepCount = queries.remove();
        world.tally().onRunnerEvent("answer " + answer.code());
        Property.SAME_STEPS.check(answer.isOk() ? Integer.parseInt(answer.text()) >= stepCount : null != gateway.failure(),
            () -> this + " has submitted a query after " + stepCount + " steps, and gets " + answer.text());
    }

    private void onMessage(final Message message)
    {
        world.tally().onRunnerEvent("message");
        Property.SESSION.checkEqual(++lastMessage, message.number(), () -> "the number of a message to " + this);
        Property.SESSION.checkEqual(history.messagesTo(name).get((int)lastMessage - 1), message.text(), () -> "a message");
        checkOrder(message.txid());
    }

    private void checkOrder(final long txid)
    {
        Property.SESSION.check(txid >= deliveredTxid, () -> this + " gets txid " + txid + " after txid " + deliveredTxid);
        deliveredTxid = txid;
    }

    /** Returns whether all messages have arrived. Those after a command that has not been repeated yet wait for it. */
    boolean hasAllMessages()
    {
        if (gateway.isOpened() && gateway.nextSequence() <= history.appliedOf(name).size())
        {
            submit();
        }

        return hasEnded || lastMessage == history.messagesTo(name).size();
    }

    private void onReply(final Reply reply)
    {
        final boolean isUnknown = Reply.Code.UNKNOWN == reply.code();
        Property.APPLIED_ONCE.check(isUnknown ? null != gateway.failure() : reply.isOk() || 0 != firstSequence,
            () -> this + " gets " + reply);
        history.onReply(unanswered.remove(), reply);
        checkOrder(reply.isOk() ? reply.txid() : deliveredTxid);
        if (reply.isOk() && reply.sequence() <= answered)
        {
            world.tally().onRunnerEvent("reply repeated");
        }

        answered = isUnknown ? answered : Math.max(answered, reply.sequence());
    }

    /** Returns the highest sequence for which this process or an earlier one has received a reply. */
    long answered()
    {
        return answered;
    }

    boolean isIdle()
    {
        return hasEnded || (gateway.isOpened() && unanswered.isEmpty() && queries.isEmpty());
    }

    boolean hasEnded()
    {
        return hasEnded;
    }

    /** Returns the lanes on which statuses and replies arrive. */
    List<SimReceiver.Lane> lanes()
    {
        return receivers.stream().flatMap((receiver) -> receiver.lanes().stream()).toList();
    }

    void pause(final long durationNs)
    {
        pauseEndNs = world.nowNs() + durationNs;
    }

    void loseNextAppend()
    {
        log.loseNextAppend();
    }

    void exit(final boolean isClean)
    {
        world.inject(Fault.CLIENT_DEATH, () -> this + (isClean ? " is closed" : " is killed"));
        if (isClean)
        {
            gateway.sendClose();
        }

        end();
    }

    private void end()
    {
        hasEnded = true;
        log.die();
        closeActions.forEach(Runnable::run);
    }

    @Override
    public String toString()
    {
        return "gateway " + (name.isEmpty() ? "" : name + ".") + instance;
    }
}
