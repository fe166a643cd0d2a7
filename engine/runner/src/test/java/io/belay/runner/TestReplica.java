package io.belay.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.belay.sbe.runner.Flag;
import io.belay.sbe.runner.MessageHeaderDecoder;
import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.RunnerCommandEncoder;
import io.belay.sbe.runner.RunnerConfirmEncoder;
import io.belay.sbe.runner.RunnerOpenEncoder;
import io.belay.sbe.runner.RunnerReplyDecoder;
import io.belay.sbe.runner.RunnerSessionCommandEncoder;
import io.belay.sbe.runner.RunnerSessionOpenEncoder;
import io.belay.sbe.runner.RunnerTermEncoder;
import io.belay.sbe.runner.RunnerTickEncoder;
import io.belay.sbe.runner.RunnerTimedTickEncoder;
import io.belay.sbe.runner.RunnerTimeoutEncoder;
import io.belay.wire.Epoch;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;

/** A {@link FrameApplier} to which a test passes frames, with a state machine that records its steps and runs a script. */
final class TestReplica implements StateMachine, FrameApplier.Listener
{
    static final int OUTPUT_LENGTH_MAX = 100;
    static final long AT_ALPHA = Epoch.next(0, 1);
    static final long AT_BETA = Epoch.next(AT_ALPHA, 2);

    final List<String> steps = new ArrayList<>();
    final List<String> events = new ArrayList<>();
    final ReplicatedState state;
    final FrameApplier applier;
    BiConsumer<String, Step> script = (text, step) -> step.reply(text);
    long epoch = AT_ALPHA;
    long timeMs = 1_000;
    /** Whether the owner marks the following frames as following a jump. */
    boolean isAfterJump;
    long hash;
    int format = ReplicatedState.FIRST_FORMAT;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    TestReplica()
    {
        this(null, 1, "");
    }

    TestReplica(final byte[] snapshot, final int version, final String skip)
    {
        state = SnapshotFormat.start("M", null == snapshot ? null : new ByteArrayInputStream(snapshot), this, version);
        applier = new FrameApplier(state, this, version, true, SkipList.parse(skip), this);
    }

    /** Returns a replica at which a primary has begun its term. */
    static TestReplica upgraded()
    {
        final TestReplica replica = new TestReplica();
        replica.format = ReplicatedState.FORMAT;
        replica.term(1, 0, 1);
        replica.timedTick(replica.timeMs, 0, replica.state.txid);

        return replica;
    }

    /** Like {@link #upgraded}, with the format of version 0.3. */
    static TestReplica started()
    {
        final TestReplica replica = new TestReplica();
        replica.term(1, 0, 1);

        return replica;
    }

    TestReplica restored()
    {
        final TestReplica copy = new TestReplica(snapshot(), 1, "");
        copy.script = script;
        copy.epoch = epoch;
        copy.format = format;
        copy.timeMs = timeMs;

        return copy;
    }

    byte[] snapshot()
    {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        assertDoesNotThrow(() -> SnapshotFormat.write("M", state, this, out));

        return out.toByteArray();
    }

    long apply(final byte[] frame)
    {
        final long hlc = (timeMs << 16) + (isAfterJump ? ReplicatedState.AFTER_JUMP : 0);
        applier.apply(epoch, state.txid + 1, hlc, new UnsafeBuffer(frame), frame.length);

        return state.txid;
    }

    private long apply(final int length)
    {
        return apply(Arrays.copyOf(buffer.byteArray(), length));
    }

    long term(final int nodeId, final long previousTerm, final int version)
    {
        return apply(new RunnerTermEncoder().wrapAndApplyHeader(buffer, 0, header).instance(7).previousTerm(previousTerm)
            .nodeId(nodeId).applicationVersion(version).format(format).limit());
    }

    long tick()
    {
        return tick(state.term, 0, applier.divergence());
    }

    /** Applies a tick with the values of a primary. */
    long tick(final long term, final long outputsStored, final DivergenceCheck primary)
    {
        return apply(new RunnerTickEncoder().wrapAndApplyHeader(buffer, 0, header).term(term).outputsStored(outputsStored)
            .digestTxid(primary.digest.txid).digest(primary.digest.value).hashTxid(primary.hash.txid).hash(primary.hash.value)
            .requestsHash(Flag.T).resigns(Flag.F).outputsId(state.outputsId).restartsOutputs(Flag.F).limit());
    }

    long open(final String name, final long instance)
    {
        return open(name, instance, state.txid, 0);
    }

    long open(final String name, final long instance, final long seenTxid, final long firstSequence)
    {
        return apply(new RunnerOpenEncoder().wrapAndApplyHeader(buffer, 0, header).instance(instance).seenTxid(seenTxid)
            .firstSequence(firstSequence).name(name).limit());
    }

    long command(final long session, final long sequence, final String text)
    {
        return command(session, sequence, sequence - 1, text);
    }

    long command(final long session, final long sequence, final long answered, final String text)
    {
        final byte[] bytes = text.getBytes(UTF_8);

        return apply(new RunnerCommandEncoder().wrapAndApplyHeader(buffer, 0, header).session(session).sequence(sequence)
            .answered(answered).putBytes(bytes, 0, bytes.length).limit());
    }

    long timedTick(final long measuredMs, final long elapsedMs, final long seenTxid)
    {
        final ExpandableArrayBuffer tick = new ExpandableArrayBuffer();
        final int length = new RunnerTickEncoder().wrapAndApplyHeader(tick, 0, header).term(state.term).limit();

        return apply(new RunnerTimedTickEncoder().wrapAndApplyHeader(buffer, 0, header).timeMs(measuredMs).elapsedMs(elapsedMs)
            .seenTxid(seenTxid).outputMarketId(0).outputLengthMax(OUTPUT_LENGTH_MAX).followsTimestamps(Flag.T)
            .putTick(tick, 0, length).limit());
    }

    /** Opens a session with a timeout and messages. Returns its id, or 0 if it is refused. */
    long openAs(final String principal, final String name, final long firstMessage)
    {
        final long txid = apply(new RunnerSessionOpenEncoder().wrapAndApplyHeader(buffer, 0, header).sender(principal.hashCode())
            .timeoutMs(1_000).instance(state.txid + 1).seenTxid(state.txid).firstSequence(0).firstMessage(firstMessage)
            .principal(principal).receivesMessages(Flag.T).name(name).limit());

        return null == state.gateways.findSession(txid) ? 0 : txid;
    }

    /** Applies the next command of a session. */
    long submitAs(final String principal, final long session, final String text)
    {
        final byte[] bytes = text.getBytes(UTF_8);

        return apply(new RunnerSessionCommandEncoder().wrapAndApplyHeader(buffer, 0, header).sender(principal.hashCode())
            .unanswered(1).session(session).sequence(state.gateways.findSession(session).received + 1)
            .putBytes(bytes, 0, bytes.length).limit());
    }

    long confirmAs(final String principal, final long session, final long lastMessage, final Flag closes)
    {
        return apply(new RunnerConfirmEncoder().wrapAndApplyHeader(buffer, 0, header).sender(principal.hashCode())
            .session(session).lastMessage(lastMessage).closes(closes).limit());
    }

    long timeOut(final long term, final long session, final long usedTxid)
    {
        return apply(new RunnerTimeoutEncoder().wrapAndApplyHeader(buffer, 0, header).term(term).session(session)
            .usedTxid(usedTxid).limit());
    }

    @Override
    public void onSessionOpen(final Session session, final Step step)
    {
        steps.add("open " + session.gateway() + " as " + session.principal());
    }

    @Override
    public void onSessionClose(final Session session, final CloseReason reason, final Step step)
    {
        steps.add(reason + " " + session.gateway());
    }

    Reply reply(final long session, final long sequence)
    {
        final RecordQueue replies = state.gateways.findSession(session).replies;

        return new Reply().wrap(new RunnerReplyDecoder()
            .wrapAndApplyHeader(replies.buffer(), replies.offset(sequence), new MessageHeaderDecoder())).copy();
    }

    @Override
    public void onStart(final DataInputStream snapshot, final int version) throws IOException
    {
        hash = null == snapshot ? 0 : snapshot.readLong();
    }

    @Override
    public void onCommand(final Command command, final Step step)
    {
        steps.add(command.text());
        script.accept(command.text(), step);
    }

    @Override
    public void onTimer(final long id, final Step step)
    {
        steps.add("timer " + id);
        script.accept("timer " + id, step);
    }

    @Override
    public void onSnapshot(final DataOutputStream snapshot) throws IOException
    {
        try (snapshot)
        {
            snapshot.writeLong(hash);
        }
    }

    @Override
    public long stateHash()
    {
        return hash;
    }

    @Override
    public void onTermStarted()
    {
        events.add("started " + state.term);
    }

    @Override
    public void onTermEnded()
    {
        events.add("ended " + state.term);
    }
}
