package io.belay.runner;

import io.belay.fanout.CommittedFrame;
import io.belay.sbe.runner.Flag;
import io.belay.sbe.runner.MessageHeaderDecoder;
import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.ReplyCode;
import io.belay.sbe.runner.RunnerCloseDecoder;
import io.belay.sbe.runner.RunnerCommandDecoder;
import io.belay.sbe.runner.RunnerOpenDecoder;
import io.belay.sbe.runner.RunnerReplyEncoder;
import io.belay.sbe.runner.RunnerSnapshotDecoder;
import io.belay.sbe.runner.RunnerTermDecoder;
import io.belay.sbe.runner.RunnerTickDecoder;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import io.belay.wire.MarketId;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;

/**
 * Applies the frames of the log to the state machine and to the {@link ReplicatedState}. Deterministic: its only input is the
 * log. It catches checked exceptions too, which other JVM languages can throw from any method. After an exception, the state is
 * undefined and the applier must not be used again. Not thread-safe.
 */
final class FrameApplier
{
    /** Limits the time that one frame takes, and ends a timer that keeps scheduling itself in the past. */
    static final int TIMERS_PER_FRAME = 1024;
    /** While this many bytes or this many outputs are waiting, commands are refused and timers are postponed. */
    static final int OUTPUT_BYTES_MAX = 64 << 20;
    static final int OUTPUT_COUNT_MAX = 1 << 20;

    private final ReplicatedState state;
    private final StateMachine machine;
    private final int version;
    private final SkipList skipList;
    private final Listener listener;
    private final Step step;
    private final DivergenceCheck divergence;
    private final Command command = new Command();
    private final Crc32c crc = new Crc32c();
    /** Takes the reply to a command of the primary, which is not kept. */
    private final RecordQueue primaryReplies = new RecordQueue();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final RunnerCommandDecoder commandDecoder = new RunnerCommandDecoder();
    private final RunnerTickDecoder tick = new RunnerTickDecoder();
    private final RunnerReplyEncoder replyEncoder = new RunnerReplyEncoder();
    private long stepCount;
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
    }

    DivergenceCheck divergence()
    {
        return divergence;
    }

    /** Returns the number of commands and timers that this applier has passed to the state machine. */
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

        final DirectBuffer buffer = frame.payload();
        final boolean isOurs = Defect.NONE == MessageGuard.check(buffer, 0, frame.length()) &&
            RunnerTermDecoder.SCHEMA_ID == Entry.schemaId(buffer, 0);
        final int template = isOurs ? Entry.templateId(buffer, 0) : 0;
        final RunnerTermDecoder term = RunnerTermDecoder.TEMPLATE_ID == template ? validTerm(frame) : null;
        state.epoch = frame.epoch();
        state.position = frame.position();
        state.txid = frame.txid();
        state.hlc = frame.hlc();
        if (null != term || Epoch.nodeId(state.epoch) != Epoch.nodeId(state.termEpoch))
        {
            endTerm();
        }

        fireTimers();
        switch (template)
        {
            case RunnerCommandDecoder.TEMPLATE_ID -> onCommand(commandDecoder.wrapAndApplyHeader(buffer, 0, header));
            case RunnerTickDecoder.TEMPLATE_ID -> onTick(tick.wrapAndApplyHeader(buffer, 0, header));
            case RunnerTermDecoder.TEMPLATE_ID -> onTerm(term);
            case RunnerOpenDecoder.TEMPLATE_ID -> onOpen(new RunnerOpenDecoder().wrapAndApplyHeader(buffer, 0, header));
            case RunnerCloseDecoder.TEMPLATE_ID ->
                state.gateways.close(new RunnerCloseDecoder().wrapAndApplyHeader(buffer, 0, header).session());
            case RunnerSnapshotDecoder.TEMPLATE_ID ->
                onSnapshot(new RunnerSnapshotDecoder().wrapAndApplyHeader(buffer, 0, header));
            default -> state.foreignFrameCount++;
        }
    }

    /** Returns null if the frame is a duplicate, is outdated, or was numbered by another node than its sender's. */
    private RunnerTermDecoder validTerm(final CommittedFrame frame)
    {
        final RunnerTermDecoder term = new RunnerTermDecoder().wrapAndApplyHeader(frame.payload(), 0, header);
        if (term.previousTerm() != state.term || term.nodeId() != Epoch.nodeId(frame.epoch()) ||
            term.applicationVersion() < Math.max(1, state.version))
        {
            return null;
        }

        if (term.format() > ReplicatedState.FORMAT)
        {
            throw new StateMachineException(StateMachineException.Code.VERSION, "the log has format " + term.format() +
                " from txid " + frame.txid() + " on, which this version of Belay does not know: upgrade belay-runner");
        }

        if (term.applicationVersion() > version)
        {
            throw new StateMachineException(StateMachineException.Code.VERSION, "version " + term.applicationVersion() +
                " of the application became the primary at txid " + frame.txid() + ", but this is version " + version +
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

    private void onOpen(final RunnerOpenDecoder open)
    {
        final long instance = open.instance();
        final long seenTxid = open.seenTxid();
        final long firstSequence = open.firstSequence();
        final String name = open.name();
        if (0 != state.term && 0 != instance && (name.isEmpty() || MarketId.isName(name)))
        {
            state.gateways.open(name, instance, seenTxid, firstSequence, state.txid);
        }
    }

    private void onSnapshot(final RunnerSnapshotDecoder stored)
    {
        state.onSnapshot(stored.txid(), stored.timeMs(), stored.commandCount());
    }

    private void onTick(final RunnerTickDecoder frame)
    {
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
        for (int i = 0; i < TIMERS_PER_FRAME && state.timers.nextDeadlineMs() <= state.timeMs() && !isOutputFull(); i++)
        {
            final long id = state.timers.removeNext();
            if (skipList.hasTimer(state.txid, id))
            {
                lastSkippedTxid = state.txid;
                state.addToDigest(id); // A replica that does not skip it must differ.
            }
            else
            {
                fire(id);
            }
        }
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
        if (session < 0)
        {
            if (state.isTermOpen && -session == state.term && sequence == state.termSequence + 1)
            {
                state.termSequence = sequence;
                primaryReplies.restartAt(sequence);
                execute(frame, "", primaryReplies);
                listener.onPrimaryReply(primaryReplies.buffer(), primaryReplies.offset(sequence));
            }

            return;
        }

        final GatewayTable.Sender sender = state.gateways.findSession(session);
        if (null != sender && sequence == sender.received + 1)
        {
            sender.onCommand(sequence, frame.answered(), state.txid);
            if (sequence > sender.replies.last())
            {
                execute(frame, sender.name, sender.replies);
            }
        }
    }

    /** Applies or refuses a command, and adds its reply to a queue. */
    private void execute(final RunnerCommandDecoder frame, final String gateway, final RecordQueue replies)
    {
        final long sequence = frame.sequence();
        frame.wrapBytes(command.view());
        command.sender(gateway, sequence);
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
