package io.belay.runner;

import io.belay.fanout.CommittedFrame;
import io.belay.sbe.runner.Flag;
import io.belay.sbe.runner.MessageHeaderDecoder;
import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.ReplyCode;
import io.belay.sbe.runner.RunnerCloseDecoder;
import io.belay.sbe.runner.RunnerCommandDecoder;
import io.belay.sbe.runner.RunnerConfirmDecoder;
import io.belay.sbe.runner.RunnerOpenDecoder;
import io.belay.sbe.runner.RunnerReplyEncoder;
import io.belay.sbe.runner.RunnerSessionCommandDecoder;
import io.belay.sbe.runner.RunnerSessionOpenDecoder;
import io.belay.sbe.runner.RunnerSnapshotDecoder;
import io.belay.sbe.runner.RunnerSnapshotRequestDecoder;
import io.belay.sbe.runner.RunnerTermDecoder;
import io.belay.sbe.runner.RunnerTickDecoder;
import io.belay.sbe.runner.RunnerTimedTickDecoder;
import io.belay.sbe.runner.RunnerTimeoutDecoder;
import io.belay.sbe.runner.SessionCode;
import io.belay.wire.Crc32c;
import io.belay.wire.Epoch;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.function.Consumer;

/**
 * Applies the frames of the log to the state machine and to the {@link ReplicatedState}. Deterministic: its only input is the
 * log. It catches checked exceptions too, which other JVM languages can throw from any method. After an exception, the state is
 * undefined and the applier must not be used again. Not thread-safe.
 */
final class FrameApplier
{
    /** Ends a timer that keeps scheduling itself in the past. From format 2, the timers that already existed come on top. */
    static final int TIMERS_PER_FRAME = 1024;
    /** While this many bytes or this many outputs are waiting, commands are refused and timers are postponed. */
    static final int OUTPUT_BYTES_MAX = 64 << 20;
    static final int OUTPUT_COUNT_MAX = 1 << 20;

    /** How far a new owner's timestamps start ahead of its clock, at most. */
    private static final long CEILING_MS = 3_001;

    private final ReplicatedState state;
    private final StateMachine machine;
    private final int version;
    private final SkipList skipList;
    private final Listener listener;
    private final Step step;
    private final DivergenceCheck divergence;
    private final SessionApplier sessions;
    private final Command command = new Command();
    private final Crc32c crc = new Crc32c();
    /** Takes the reply to a command of the primary, which is not kept. */
    private final RecordQueue primaryReplies = new RecordQueue();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final RunnerCommandDecoder commandDecoder = new RunnerCommandDecoder();
    private final RunnerTickDecoder tick = new RunnerTickDecoder();
    private final RunnerReplyEncoder replyEncoder = new RunnerReplyEncoder();
    private final RunnerTimedTickDecoder timedTick = new RunnerTimedTickDecoder();
    private final RunnerSessionCommandDecoder sessionCommand = new RunnerSessionCommandDecoder();
    private final RunnerConfirmDecoder confirm = new RunnerConfirmDecoder();
    private final UnsafeBuffer nested = new UnsafeBuffer(new byte[0]);
    private long stepCount;
    private long hashedStepCount = -1;
    private long lastSkippedTxid;

    /** Observes what concerns the role of a replica. It is called within {@link #apply}, and must not change the state. */
    interface Listener
    {
        default void onTermStarted()
        {
        }

        /** Called before anything after the term is applied. */
        default void onTermEnded()
        {
        }

        default void onTick()
        {
        }

        /** Receives a tick that belongs to no term, such as a read barrier. */
        default void onBarrier(final RunnerTickDecoder frame)
        {
        }

        default void onSnapshotRequested(final boolean isAtPrimary)
        {
        }

        /** Receives the RunnerReply to a command that the primary has submitted itself. */
        default void onPrimaryReply(final DirectBuffer buffer, final int offset)
        {
        }
    }

    /**
     * @param version    the version of the running application.
     * @param mayPublish whether the state machine may publish outputs.
     */
    FrameApplier(
        final ReplicatedState state,
        final StateMachine machine,
        final int version,
        final boolean mayPublish,
        final SkipList skipList,
        final Listener listener)
    {
        this.state = state;
        this.machine = machine;
        this.version = version;
        this.skipList = skipList;
        this.listener = listener;
        step = new Step(state, mayPublish);
        divergence = new DivergenceCheck(state.txid);
        sessions = new SessionApplier(state, this::onSessionEvent);
    }

    /** See {@link Step#trace}. */
    void trace(final Consumer<String> trace)
    {
        step.trace = trace;
    }

    /** Returns whether the application's state is unchanged since the last tick at which replicas computed its hash. */
    boolean isHashCurrent()
    {
        return hashedStepCount == stepCount;
    }

    DivergenceCheck divergence()
    {
        return divergence;
    }

    /** Returns the number of commands, timers and session events that this applier has passed to the state machine. */
    long stepCount()
    {
        return stepCount;
    }

    boolean isOutputFull()
    {
        return state.outputs.bytes() >= OUTPUT_BYTES_MAX || state.outputs.size() >= OUTPUT_COUNT_MAX;
    }

    /** @throws StateMachineException if the replica must stop. */
    void apply(final CommittedFrame frame)
    {
        if (frame.txid() != state.txid + 1)
        {
            throw new StateMachineException(StateMachineException.Code.LOG, "market '" + frame.market() + "' continues at txid " +
                frame.txid() + ", but the replica needs txid " + (state.txid + 1) + ": retention has deleted the frames in " +
                "between. Start the replica from a newer snapshot");
        }

        apply(frame.epoch(), frame.position(), frame.hlc(), frame.payload(), frame.length());
    }

    /** Applies the frame with the next txid. */
    void apply(final long epoch, final long position, final long hlc, final DirectBuffer buffer, final int length)
    {
        final int template = RunnerMessages.templateOf(buffer, 0, length);
        final RunnerTermDecoder term = RunnerTermDecoder.TEMPLATE_ID == template ? validTerm(buffer, epoch) : null;
        final long previousMs = state.timestampMs();
        state.epoch = epoch;
        state.position = position;
        state.txid++;
        state.hlc = hlc;
        if (null != term || Epoch.nodeId(state.epoch) != Epoch.nodeId(state.termEpoch))
        {
            endTerm();
        }

        if (null != term && term.format() > state.format)
        {
            state.format = term.format();
            state.clock.advanceTo(0 == state.term ? state.timestampMs() - CEILING_MS : previousMs);
        }

        final boolean isTimedTick = state.isUpgraded() && advanceClock(template, buffer, previousMs);
        fireTimers();
        if (isTimedTick)
        {
            onTick(tick);
        }
        else if (RunnerTermDecoder.TEMPLATE_ID == template)
        {
            onTerm(term);
        }
        else if (!state.isUpgraded() || !applyUpgraded(template, buffer))
        {
            applyOther(template, buffer);
        }

        reportTerminated();
    }

    /** Returns whether the frame is a RunnerTimedTick of the current term. Its RunnerTick is then in {@link #tick}. */
    private boolean advanceClock(final int template, final DirectBuffer buffer, final long previousMs)
    {
        if (!state.isTermOpen || state.timestampMs() - previousMs > LogClock.JUMP_MS ||
            (state.isAfterJump() && state.clock.followsTimestamps()))
        {
            state.clock.onPossibleJump(state.txid);
        }

        if (RunnerTimedTickDecoder.TEMPLATE_ID != template || !wrapTickOfTerm(buffer))
        {
            state.clock.onFrame(state.timestampMs());
            return false;
        }

        state.clock.onTick(timedTick, state.timestampMs());
        state.delays.start(timedTick.seenTxid(), state.clock.elapsedMs());
        state.outputLengthMax = Math.max(0, Math.min(timedTick.outputLengthMax(), Step.OUTPUT_LENGTH_MAX));
        state.outputMarketId = timedTick.outputMarketId();

        return true;
    }

    private boolean wrapTickOfTerm(final DirectBuffer buffer)
    {
        timedTick.wrapAndApplyHeader(buffer, 0, header).wrapTick(nested);

        return state.isTermOpen && RunnerTickDecoder.TEMPLATE_ID == RunnerMessages.templateOf(nested) &&
            state.term == tick.wrapAndApplyHeader(nested, 0, header).term();
    }

    /** Applies a frame that is new in format 2, or returns false. */
    private boolean applyUpgraded(final int template, final DirectBuffer buffer)
    {
        switch (template)
        {
            case RunnerSessionCommandDecoder.TEMPLATE_ID -> onCommand(sessionCommand.wrapAndApplyHeader(buffer, 0, header));
            case RunnerConfirmDecoder.TEMPLATE_ID -> sessions.onConfirm(confirm.wrapAndApplyHeader(buffer, 0, header));
            case RunnerSessionOpenDecoder.TEMPLATE_ID ->
                sessions.onOpen(new RunnerSessionOpenDecoder().wrapAndApplyHeader(buffer, 0, header));
            case RunnerTimeoutDecoder.TEMPLATE_ID ->
                sessions.onTimeout(new RunnerTimeoutDecoder().wrapAndApplyHeader(buffer, 0, header));
            default ->
            {
                return RunnerTimedTickDecoder.TEMPLATE_ID == template; // The tick of a deposed primary.
            }
        }

        return true;
    }

    private void applyOther(final int template, final DirectBuffer buffer)
    {
        switch (template)
        {
            case RunnerCommandDecoder.TEMPLATE_ID -> onCommand(commandDecoder.wrapAndApplyHeader(buffer, 0, header));
            case RunnerTickDecoder.TEMPLATE_ID -> onTick(tick.wrapAndApplyHeader(buffer, 0, header));
            case RunnerOpenDecoder.TEMPLATE_ID -> sessions.onOpen(new RunnerOpenDecoder().wrapAndApplyHeader(buffer, 0, header));
            case RunnerCloseDecoder.TEMPLATE_ID ->
                sessions.onClose(new RunnerCloseDecoder().wrapAndApplyHeader(buffer, 0, header));
            case RunnerSnapshotDecoder.TEMPLATE_ID ->
                onSnapshot(new RunnerSnapshotDecoder().wrapAndApplyHeader(buffer, 0, header));
            case RunnerSnapshotRequestDecoder.TEMPLATE_ID ->
            {
                state.foreignFrameCount += state.isUpgraded() ? 0 : 1; // As a replica of version 0.3 counts it.
                listener.onSnapshotRequested(
                    Flag.T == new RunnerSnapshotRequestDecoder().wrapAndApplyHeader(buffer, 0, header).atPrimary());
            }
            default -> state.foreignFrameCount++;
        }
    }

    /** Returns null if the frame is a duplicate, is outdated, or was numbered by another node than its sender's. */
    private RunnerTermDecoder validTerm(final DirectBuffer buffer, final long epoch)
    {
        final RunnerTermDecoder term = new RunnerTermDecoder().wrapAndApplyHeader(buffer, 0, header);
        if (term.previousTerm() != state.term || term.nodeId() != Epoch.nodeId(epoch) ||
            term.applicationVersion() < Math.max(1, state.version))
        {
            return null;
        }

        if (term.format() > ReplicatedState.FORMAT)
        {
            throw new StateMachineException(StateMachineException.Code.VERSION, "the log has format " + term.format() +
                " from txid " + (state.txid + 1) + " on, which this version of Belay does not know: upgrade belay-runner");
        }

        if (term.applicationVersion() > version)
        {
            throw new StateMachineException(StateMachineException.Code.VERSION, "version " + term.applicationVersion() +
                " of the application became the primary at txid " + (state.txid + 1) + ", but this is version " + version +
                ": upgrade the application");
        }

        return term;
    }

    private void onTerm(final RunnerTermDecoder term)
    {
        if (null == term)
        {
            return;
        }

        if (0 == state.term)
        {
            state.outputsId = state.hlc;
            state.snapshotTimeMs = state.timeMs();
        }

        state.version = term.applicationVersion();
        state.term = state.txid;
        state.termEpoch = state.epoch;
        state.termInstance = term.instance();
        state.termSequence = 0;
        state.isTermOpen = true;
        state.hasResigned = false;
        listener.onTermStarted();
    }

    private void endTerm()
    {
        if (state.isTermOpen)
        {
            state.isTermOpen = false;
            listener.onTermEnded();
        }
    }

    /** @param reason null for a new session. */
    private void onSessionEvent(final Session session, final CloseReason reason)
    {
        if (skipList.hasCommand(state.txid))
        {
            lastSkippedTxid = state.txid;
            state.addToDigest(session.id()); // A replica that does not skip it must differ.
            return;
        }

        stepCount++;
        step.begin(false);
        try
        {
            if (null == reason)
            {
                machine.onSessionOpen(session, step);
            }
            else
            {
                machine.onSessionClose(session, reason, step);
            }
        }
        catch (final Exception | Error ex)
        {
            throw failure(null == reason ? "onSessionOpen" : "onSessionClose", Long.toString(state.txid), ex);
        }
        finally
        {
            step.end();
        }
    }

    private void reportTerminated()
    {
        while (!step.terminated.isEmpty())
        {
            sessions.close(step.terminated.remove(), SessionCode.TERMINATED, CloseReason.TERMINATED);
        }
    }

    private void onSnapshot(final RunnerSnapshotDecoder stored)
    {
        state.onSnapshot(stored.txid(), stored.timeMs(), stored.commandCount());
    }

    private void onTick(final RunnerTickDecoder frame)
    {
        if (0 == frame.term())
        {
            listener.onBarrier(frame);
        }

        if (!state.isTermOpen || frame.term() != state.term)
        {
            return;
        }

        if (frame.outputsId() == state.outputsId)
        {
            state.outputs.removeUpTo(frame.outputsStored());
            if (Flag.T == frame.restartsOutputs())
            {
                state.outputsId = state.hlc;
                state.outputs.renumber();
            }
        }

        compareWithPrimary(frame);
        divergence.digest.set(state.txid, state.digest);
        if (Flag.T == frame.requestsHash() && version == state.version) // Another version may hash the same state differently.
        {
            divergence.hash.set(state.txid, stateHash());
            hashedStepCount = stepCount;
        }

        listener.onTick();
        if (Flag.T == frame.resigns())
        {
            state.hasResigned = true;
            endTerm();
        }
    }

    /** A replica that has skipped what the primary applied has lost an answered command, so it must never become the primary. */
    private void compareWithPrimary(final RunnerTickDecoder frame)
    {
        final boolean hadDiverged = divergence.hasDiverged();
        divergence.digest.compare(frame.digestTxid(), frame.digest());
        final boolean isCausedBySkip = !hadDiverged && divergence.hasDiverged() && lastSkippedTxid >= divergence.fromTxid();
        if (isCausedBySkip)
        {
            throw new StateMachineException(StateMachineException.Code.APPLICATION, "this replica has skipped txid " +
                lastSkippedTxid + ", and now differs from the primary, which has probably applied it. Correct the application, " +
                "and remove that txid from -D" + SkipList.PROPERTY);
        }

        divergence.hash.compare(frame.hashTxid(), frame.hash());
    }

    long stateHash()
    {
        try
        {
            return machine.stateHash();
        }
        catch (final Exception | Error ex)
        {
            throw new StateMachineException(
                StateMachineException.Code.APPLICATION, "stateHash has thrown " + ex + " at txid " + state.txid, ex);
        }
    }

    private void fireTimers()
    {
        final int countMax = TIMERS_PER_FRAME + (state.isUpgraded() ? state.timerCount() : 0);
        for (int i = 0; i < countMax && null != dueTimers() && !isOutputFull(); i++)
        {
            final long id = dueTimers().removeNext();
            if (skipList.hasTimer(state.txid, id))
            {
                lastSkippedTxid = state.txid;
                state.addToDigest(id); // A replica that does not skip it must differ.
            }
            else
            {
                fire(id);
                reportTerminated();
            }
        }
    }

    /** Returns a queue whose first timer is due, or null. */
    private TimerQueue dueTimers()
    {
        return state.timers.nextDeadlineMs() <= state.timeMs() ? state.timers :
            state.delays.started.nextDeadlineMs() <= state.clock.elapsedMs() ? state.delays.started : null;
    }

    private void fire(final long id)
    {
        stepCount++;
        step.begin(false);
        try
        {
            machine.onTimer(id, step);
        }
        catch (final Exception | Error ex)
        {
            throw failure("timer " + id, state.txid + ":" + id, ex);
        }
        finally
        {
            step.end();
        }
    }

    private void onCommand(final RunnerCommandDecoder frame)
    {
        final long session = frame.session();
        final long sequence = frame.sequence();
        frame.wrapBytes(command.view());
        if (session < 0)
        {
            if (state.isTermOpen && -session == state.term && sequence == state.termSequence + 1)
            {
                state.termSequence = sequence;
                primaryReplies.restartAt(sequence);
                execute(Session.PRIMARY, sequence, primaryReplies);
                listener.onPrimaryReply(primaryReplies.buffer(), primaryReplies.offset(sequence));
            }

            return;
        }

        final Sender sender = state.gateways.findSession(session);
        if (null != sender && !sender.isAuthenticated)
        {
            sessions.announce(sender);
            onCommand(sender, sequence, frame.answered());
        }
    }

    private void onCommand(final RunnerSessionCommandDecoder frame)
    {
        final Sender sender = state.gateways.findSession(frame.session());
        if (null == sender || !sender.accepts(frame.sender()))
        {
            return;
        }

        if (state.clock.isKnown())
        {
            frame.wrapBytes(command.view());
            onCommand(sender, frame.sequence(), frame.sequence() - frame.unanswered());
        }
        else
        {
            sender.ignoredTxid = state.txid; // The command could overtake timers that are due. The gateway appends it again.
        }
    }

    private void onCommand(final Sender sender, final long sequence, final long answered)
    {
        if (sender.isOpen() && sequence == sender.received + 1)
        {
            sender.onCommand(sequence, answered, state.txid);
            if (sequence > sender.replies.last())
            {
                execute(sender.session, sequence, sender.replies);
            }
        }
    }

    /** Applies or refuses the bytes in {@link #command}, and adds the reply to a queue. */
    private void execute(final Session session, final long sequence, final RecordQueue replies)
    {
        command.sender(session, sequence);
        final int commandCrc = crc.compute(command.buffer(), 0, command.length());
        final ReplyCode code =
            skipList.hasCommand(state.txid) ? ReplyCode.SKIPPED : isOutputFull() ? ReplyCode.OUTPUT_FULL : call();
        lastSkippedTxid = ReplyCode.SKIPPED == code ? state.txid : lastSkippedTxid;
        final int bytesLength = ReplyCode.APPLIED == code ? step.replyLength() : 0;
        final int length = GatewayTable.REPLY_HEADER_LENGTH + bytesLength;
        final int offset = replies.reserve(length);
        replyEncoder.wrapAndApplyHeader(replies.writableBuffer(), offset, headerEncoder).sequence(sequence).epoch(state.epoch)
            .txid(state.txid).commandCrc(commandCrc).code(code).putBytes(step.replyBuffer(), 0, bytesLength);
        state.addToDigest(crc.compute(replies.buffer(), offset, length));
    }

    private ReplyCode call()
    {
        stepCount++;
        state.commandCount++;
        step.begin(true);
        try
        {
            machine.onCommand(command, step);
        }
        catch (final Exception | Error ex)
        {
            throw failure("the command", Long.toString(state.txid), ex);
        }
        finally
        {
            step.end();
        }

        return step.replyLength() > Reply.LENGTH_MAX ? ReplyCode.REPLY_TOO_LONG : ReplyCode.APPLIED;
    }

    private StateMachineException failure(final String subject, final String skipEntry, final Throwable cause)
    {
        return new StateMachineException(StateMachineException.Code.APPLICATION, subject + " at txid " + state.txid +
            " has failed with " + cause + ". Correct the application. Only if all replicas have failed there, you can instead " +
            "restart them with -D" + SkipList.PROPERTY + "=" + skipEntry + " to skip it", cause);
    }
}
