package io.belay.runner;

import io.belay.sbe.runner.Flag;
import io.belay.sbe.runner.MessageHeaderDecoder;
import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.RunnerAnswerDecoder;
import io.belay.sbe.runner.RunnerAnswerEncoder;
import io.belay.sbe.runner.RunnerConfirmEncoder;
import io.belay.sbe.runner.RunnerMessageDecoder;
import io.belay.sbe.runner.RunnerReplyDecoder;
import io.belay.sbe.runner.RunnerSessionCommandEncoder;
import io.belay.sbe.runner.RunnerSessionOpenEncoder;
import io.belay.sbe.runner.RunnerTermEncoder;
import io.belay.sbe.runner.RunnerTickEncoder;
import io.belay.sbe.runner.RunnerTimedTickEncoder;
import io.belay.sbe.runner.RunnerTimeoutEncoder;
import io.belay.sbe.runner.SessionCode;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.JdkAccess;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Runs a {@link StateMachine} in a unit test: on the calling thread, without processes or files, and with a clock that only the
 * test advances. It applies commands, timers and sessions with the same code as a {@link Replica}.
 * <pre>{@code
 * MachineDriver driver = new MachineDriver(new OrderBook())
 *     .submit("maker", "sell 100 at 42")
 *     .checkSnapshot(new OrderBook())
 *     .submit("taker", "buy 60 at 42")
 *     .advance(Duration.ofHours(8));
 * assertEquals(List.of("resting", "sold 60", "expired"), driver.takeTexts("maker"));
 * }</pre>
 * If the application throws, so does the driver, with a {@link StateMachineException}. Not thread-safe.
 */
@PublicApi
public final class MachineDriver
{
    private static final int NODE_ID = 1;
    private static final long EPOCH = Epoch.next(0, NODE_ID);
    private static final int TICKS_WITHOUT_PROGRESS_MAX = 100;

    private final Replica.Context config;
    private final RecordedReplay primary;
    private final ReplicatedState state;
    private final Map<String, List<Payload>> received = new HashMap<>();
    private final List<Payload> outputs = new ArrayList<>();
    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private RecordedReplay restored;
    private long timeMs;
    private long elapsedMs;

    /**
     * Starts version 1 of an application with an empty state, at 2030-01-01T00:00:00Z.
     *
     * @param machine a new instance.
     */
    public MachineDriver(final StateMachine machine)
    {
        this(machine, Instant.parse("2030-01-01T00:00:00Z"), 1);
    }

    /**
     * Starts an application with an empty state.
     *
     * @param machine a new instance.
     * @param start   the first value of {@link Step#timeMs}.
     * @param version the value of {@link Step#version}.
     */
    public MachineDriver(final StateMachine machine, final Instant start, final int version)
    {
        JdkAccess.requireBuffers();
        timeMs = start.toEpochMilli();
        Arguments.check(timeMs >= 0 && timeMs <= LogClock.MS_MAX, "the start must be between the years 1970 and 6000");
        config = new Replica.Context().market("test").version(version).skip("");
        primary = new RecordedReplay(config, Objects.requireNonNull(machine, "machine"), null);
        state = primary.state();
        apply(new RunnerTermEncoder().wrapAndApplyHeader(frame, 0, header).instance(1).previousTerm(0).nodeId(NODE_ID)
            .applicationVersion(version).format(ReplicatedState.FORMAT).limit());
        tick();
    }

    /**
     * Opens a session, which replaces an open one of the same gateway.
     *
     * @param gateway   the gateway's name.
     * @param principal the name of its secret, or an empty string.
     * @return this driver.
     * @throws IllegalStateException if the gateway's name belongs to another principal.
     */
    public MachineDriver open(final String gateway, final String principal)
    {
        Arguments.check(principal.length() < RunnerSessionOpenEncoder.principalLength(), "a principal has at most 31 characters");
        final long instance = state.txid;
        apply(new RunnerSessionOpenEncoder().wrapAndApplyHeader(frame, 0, header).sender(0).timeoutMs(0).instance(instance)
            .seenTxid(state.txid).firstSequence(0).firstMessage(0).principal(principal).receivesMessages(Flag.T)
            .name(Arguments.name(gateway, "gateway")).limit());
        if (SessionCode.OPEN != state.gateways.refusalOf(instance))
        {
            throw new IllegalStateException("the gateway name '" + gateway + "' belongs to another principal");
        }

        return advance(Duration.ZERO);
    }

    /**
     * Applies a command. If the gateway has never had a session, one is opened first.
     *
     * @param gateway the gateway's name.
     * @param command the bytes.
     * @return this driver.
     * @throws IllegalStateException if the gateway's session has ended.
     */
    public MachineDriver submit(final String gateway, final byte[] command)
    {
        if (null == state.gateways.find(gateway))
        {
            open(gateway, "");
        }

        final Sender sender = requireOpen(gateway);
        apply(new RunnerSessionCommandEncoder().wrapAndApplyHeader(frame, 0, header).sender(0).unanswered(1)
            .session(sender.session.id()).sequence(sender.received + 1).putBytes(command, 0, command.length).limit());
        receivedBy(gateway).add(new Reply().wrap(new RunnerReplyDecoder().wrapAndApplyHeader(
            sender.replies.buffer(), sender.replies.offset(sender.received), new MessageHeaderDecoder())).copy());

        return advance(Duration.ZERO);
    }

    /**
     * Applies a command, as {@link #submit(String, byte[])} does.
     *
     * @param gateway the gateway's name.
     * @param command the text, which is encoded as UTF-8.
     * @return this driver.
     */
    public MachineDriver submit(final String gateway, final String command)
    {
        return submit(gateway, command.getBytes(UTF_8));
    }

    /**
     * Ends a session with {@link CloseReason#CLOSED}.
     *
     * @param gateway the name of a gateway with an open session.
     * @return this driver.
     */
    public MachineDriver close(final String gateway)
    {
        apply(new RunnerConfirmEncoder().wrapAndApplyHeader(frame, 0, header).sender(0).session(requireOpen(gateway).session.id())
            .lastMessage(0).closes(Flag.T).limit());

        return advance(Duration.ZERO);
    }

    /**
     * Ends a session with {@link CloseReason#TIMEOUT}. Sessions do not time out automatically.
     *
     * @param gateway the name of a gateway with an open session.
     * @return this driver.
     */
    public MachineDriver timeOut(final String gateway)
    {
        final Sender sender = requireOpen(gateway);
        apply(new RunnerTimeoutEncoder().wrapAndApplyHeader(frame, 0, header).term(state.term).session(sender.session.id())
            .usedTxid(sender.usedTxid).limit());

        return advance(Duration.ZERO);
    }

    /**
     * Advances the clock. Each timer that becomes due fires at exactly its time, including those that other timers schedule.
     *
     * @param duration a time that is not negative, in whole milliseconds.
     * @return this driver.
     * @throws IllegalStateException if timers keep scheduling timers that are already due.
     */
    public MachineDriver advance(final Duration duration)
    {
        Arguments.check(!duration.isNegative() && duration.compareTo(Duration.ofMillis(LogClock.MS_MAX - timeMs)) <= 0,
            "the clock cannot go back, or beyond the year 6000");
        final long endMs = timeMs + duration.toMillis();
        int stalledCount = 0;
        collect();
        while (timeMs < endMs || 0 == untilTimerMs())
        {
            final long stepMs = Math.min(endMs - timeMs, untilTimerMs());
            stalledCount = 0 == stepMs ? stalledCount + 1 : 0;
            if (stalledCount > TICKS_WITHOUT_PROGRESS_MAX)
            {
                throw new IllegalStateException("timers keep scheduling timers that are already due at " + now());
            }

            timeMs += stepMs;
            elapsedMs += stepMs;
            tick();
            collect();
        }

        return this;
    }

    private long untilTimerMs()
    {
        return Math.min(Math.max(state.timers.nextDeadlineMs(), timeMs) - timeMs,
            Math.max(state.delays.started.nextDeadlineMs(), elapsedMs) - elapsedMs);
    }

    /**
     * Returns the clock's time.
     *
     * @return what {@link Step#timeMs} gives the next command.
     */
    public Instant now()
    {
        return Instant.ofEpochMilli(timeMs);
    }

    /**
     * Runs a query.
     *
     * @param query the bytes.
     * @return the answer, whose code is {@link Reply.Code#QUERY_FAILED} if the application has thrown.
     * @throws AssertionError if the query has changed the state hash.
     */
    public Reply query(final byte[] query)
    {
        Arguments.length(query.length, Gateway.QUERY_LENGTH_MAX, "a query");
        final long hash = primary.applier().stateHash();
        new Answer().compute(primary.machine(), payloadOf(query),
            new RunnerAnswerEncoder().wrapAndApplyHeader(frame, 0, header).number(1).txid(state.txid));
        if (hash != primary.applier().stateHash())
        {
            throw new AssertionError(
                "onQuery has changed the state hash. Only the primary runs queries, so replicas would differ");
        }

        return new Reply().wrap(new RunnerAnswerDecoder().wrapAndApplyHeader(frame, 0, new MessageHeaderDecoder())).copy();
    }

    /**
     * Runs a query, as {@link #query(byte[])} does.
     *
     * @param query the text, which is encoded as UTF-8.
     * @return the answer.
     */
    public Reply query(final String query)
    {
        return query(query.getBytes(UTF_8));
    }

    /**
     * Restores a second instance from a snapshot, and compares the state hashes, or the snapshots if there is no hash. That
     * instance then applies everything that follows too, and a call throws as soon as its effects differ.
     *
     * @param machine a new instance of the application.
     * @return this driver.
     * @throws AssertionError if the snapshot does not restore the same state.
     */
    @SuppressWarnings("ReferenceEquality")
    public MachineDriver checkSnapshot(final StateMachine machine)
    {
        Arguments.check(machine != primary.machine(), "checkSnapshot needs a new instance of the state machine");
        try
        {
            final long hash = primary.applier().stateHash();
            final byte[] snapshot = primary.snapshot().readAllBytes();
            restored = new RecordedReplay(config, machine, new ByteArrayInputStream(snapshot));
            requireSame(hash != restored.applier().stateHash() ? "the state hashes differ" :
                0 == hash && !Arrays.equals(snapshot, restored.snapshot().readAllBytes()) ? "the snapshots differ" : "");
        }
        catch (final IOException | StateMachineException ex)
        {
            throw new AssertionError("the state machine cannot be restored from its snapshot: " + ex.getMessage(), ex);
        }

        return this;
    }

    private static void requireSame(final String difference)
    {
        if (!difference.isEmpty())
        {
            throw new AssertionError("an instance that was restored from a snapshot is not like the original: " + difference +
                ". Check that onSnapshot writes the whole state, and that the state machine is deterministic");
        }
    }

    /**
     * Returns what was sent to a gateway since the last call, whether or not its session is open.
     *
     * @param gateway the gateway's name.
     * @return each {@link Reply} and {@link Message}, in the order of delivery.
     */
    public List<Payload> take(final String gateway)
    {
        return drain(receivedBy(gateway));
    }

    /**
     * Returns the result of {@link #take} as text.
     *
     * @param gateway the gateway's name.
     * @return the replies and messages, decoded as UTF-8.
     */
    public List<String> takeTexts(final String gateway)
    {
        return take(gateway).stream().map(Payload::text).toList();
    }

    /**
     * Returns what was {@linkplain Step#publish published} since the last call.
     *
     * @return the outputs in order.
     */
    public List<Payload> takeOutputs()
    {
        return drain(outputs);
    }

    private static List<Payload> drain(final List<Payload> payloads)
    {
        final List<Payload> copy = List.copyOf(payloads);
        payloads.clear();

        return copy;
    }

    private List<Payload> receivedBy(final String gateway)
    {
        return received.computeIfAbsent(gateway, (name) -> new ArrayList<>());
    }

    private Sender requireOpen(final String gateway)
    {
        final Sender sender = state.gateways.find(gateway);
        if (null == sender || !sender.isOpen())
        {
            throw new IllegalStateException("gateway '" + gateway + "' has no open session: call open first");
        }

        return sender;
    }

    /** Takes the new messages. They are confirmed without a frame, which could fire timers. */
    private void collect()
    {
        for (int i = 0; i < state.gateways.size(); i++)
        {
            final RecordQueue messages = state.gateways.get(i).messages;
            final String gateway = state.gateways.get(i).name;
            for (long number = messages.first(); number <= messages.last(); number++)
            {
                receivedBy(gateway).add(new Message().wrap(new RunnerMessageDecoder()
                    .wrapAndApplyHeader(messages.buffer(), messages.offset(number), new MessageHeaderDecoder())).copy());
            }

            forEachState((each) -> each.gateways.continueMessagesAt(each.gateways.find(gateway), messages.last() + 1));
        }
    }

    private void tick()
    {
        final UnsafeBuffer tick = new UnsafeBuffer(new byte[Entry.HEADER_LENGTH + RunnerTickEncoder.BLOCK_LENGTH]);
        new RunnerTickEncoder().wrapAndApplyHeader(tick, 0, header).term(state.term);
        apply(new RunnerTimedTickEncoder().wrapAndApplyHeader(frame, 0, header).timeMs(timeMs).elapsedMs(elapsedMs)
            .seenTxid(state.txid).outputMarketId(0).outputLengthMax(Step.OUTPUT_LENGTH_MAX).followsTimestamps(Flag.T)
            .putTick(tick, 0, tick.capacity()).limit());
    }

    private void apply(final int length)
    {
        final long position = state.txid + 1;
        final Consumer<FrameApplier> action =
            (applier) -> applier.apply(EPOCH, position, timeMs << ReplicatedState.HLC_COUNTER_BITS, frame, length);
        final RecordedReplay.Effects effects = primary.record(action);
        effects.outputs().forEach((output) -> outputs.add(payloadOf(output.getBytes(ISO_8859_1))));
        final String difference = null == restored ? "" : effects.differenceFrom(restored.record(action));
        requireSame(difference.isEmpty() ? "" : "at " + effects.place() + " " + difference);
        forEachState((each) ->
        {
            each.outputs.restartAt(each.outputs.last() + 1);
            each.delays.start(each.txid, elapsedMs - 1); // This clock is exact, so it needs no margin for rounding.
        });
    }

    private void forEachState(final Consumer<ReplicatedState> action)
    {
        action.accept(state);
        if (null != restored)
        {
            action.accept(restored.state());
        }
    }

    private static Payload payloadOf(final byte[] bytes)
    {
        final Command payload = new Command();
        payload.view().wrap(bytes);

        return payload;
    }
}
