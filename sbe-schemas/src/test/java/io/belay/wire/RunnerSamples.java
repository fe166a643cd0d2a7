package io.belay.wire;

import io.belay.sbe.runner.Flag;
import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.ReplyCode;
import io.belay.sbe.runner.RoleCode;
import io.belay.sbe.runner.RunnerAnswerEncoder;
import io.belay.sbe.runner.RunnerCloseEncoder;
import io.belay.sbe.runner.RunnerCommandEncoder;
import io.belay.sbe.runner.RunnerConfirmEncoder;
import io.belay.sbe.runner.RunnerHelloEncoder;
import io.belay.sbe.runner.RunnerMessageEncoder;
import io.belay.sbe.runner.RunnerOpenEncoder;
import io.belay.sbe.runner.RunnerOrderedReplyEncoder;
import io.belay.sbe.runner.RunnerQueryEncoder;
import io.belay.sbe.runner.RunnerReadinessEncoder;
import io.belay.sbe.runner.RunnerReplicaEncoder;
import io.belay.sbe.runner.RunnerReplyEncoder;
import io.belay.sbe.runner.RunnerSessionCommandEncoder;
import io.belay.sbe.runner.RunnerSessionHelloEncoder;
import io.belay.sbe.runner.RunnerSessionOpenEncoder;
import io.belay.sbe.runner.RunnerSessionStatusEncoder;
import io.belay.sbe.runner.RunnerSnapshotEncoder;
import io.belay.sbe.runner.RunnerSnapshotRequestEncoder;
import io.belay.sbe.runner.RunnerStatusEncoder;
import io.belay.sbe.runner.RunnerTermEncoder;
import io.belay.sbe.runner.RunnerTickEncoder;
import io.belay.sbe.runner.RunnerTimedTickEncoder;
import io.belay.sbe.runner.RunnerTimeoutEncoder;
import io.belay.sbe.runner.SessionCode;
import org.agrona.MutableDirectBuffer;

/** The frames and messages of replicated state machines. */
final class RunnerSamples
{
    private final SampleMessages samples;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    RunnerSamples(final SampleMessages samples)
    {
        this.samples = samples;
    }

    void addAll()
    {
        samples.add("runner/RunnerTerm", this::term);
        samples.add("runner/RunnerTick", this::tick);
        samples.add("runner/RunnerOpen", this::open);
        samples.add("runner/RunnerClose", this::close);
        samples.add("runner/RunnerCommand", this::command);
        samples.add("runner/RunnerSnapshot", this::snapshot);
        samples.add("runner/RunnerHello", this::hello);
        samples.add("runner/RunnerStatus", this::status);
        samples.add("runner/RunnerReply", this::reply);
        samples.add("runner/RunnerReplica", this::replica);
        samples.add("runner/RunnerTimedTick", this::timedTick);
        samples.add("runner/RunnerSnapshotRequest", this::snapshotRequest);
        samples.add("runner/RunnerSessionOpen", this::sessionOpen);
        samples.add("runner/RunnerSessionCommand", this::sessionCommand);
        samples.add("runner/RunnerConfirm", this::confirm);
        samples.add("runner/RunnerTimeout", this::timeout);
        samples.add("runner/RunnerSessionHello", this::sessionHello);
        samples.add("runner/RunnerSessionStatus", this::sessionStatus);
        samples.add("runner/RunnerOrderedReply", this::orderedReply);
        samples.add("runner/RunnerMessage", this::message);
        samples.add("runner/RunnerQuery", this::query);
        samples.add("runner/RunnerAnswer", this::answer);
        samples.add("runner/RunnerReadiness", this::readiness);
    }

    private int term(final MutableDirectBuffer buffer)
    {
        return new RunnerTermEncoder().wrapAndApplyHeader(buffer, 0, header)
            .instance(samples.nextLong())
            .previousTerm(samples.nextLong())
            .nodeId(samples.nextInt())
            .applicationVersion(samples.nextInt())
            .format(samples.nextInt())
            .limit();
    }

    private int tick(final MutableDirectBuffer buffer)
    {
        return new RunnerTickEncoder().wrapAndApplyHeader(buffer, 0, header)
            .term(samples.nextLong())
            .outputsStored(samples.nextLong())
            .digestTxid(samples.nextLong())
            .digest(samples.nextLong())
            .hashTxid(samples.nextLong())
            .hash(samples.nextLong())
            .requestsHash(Flag.T)
            .resigns(Flag.T)
            .outputsId(samples.nextLong())
            .restartsOutputs(Flag.T)
            .limit();
    }

    private int open(final MutableDirectBuffer buffer)
    {
        return new RunnerOpenEncoder().wrapAndApplyHeader(buffer, 0, header)
            .instance(samples.nextLong())
            .seenTxid(samples.nextLong())
            .firstSequence(samples.nextLong())
            .name("name")
            .limit();
    }

    private int close(final MutableDirectBuffer buffer)
    {
        return new RunnerCloseEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(samples.nextLong())
            .limit();
    }

    private int command(final MutableDirectBuffer buffer)
    {
        return new RunnerCommandEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(samples.nextLong())
            .sequence(samples.nextLong())
            .answered(samples.nextLong())
            .putBytes(SampleMessages.bytes(5), 0, 5)
            .limit();
    }

    private int snapshot(final MutableDirectBuffer buffer)
    {
        return new RunnerSnapshotEncoder().wrapAndApplyHeader(buffer, 0, header)
            .txid(samples.nextLong())
            .timeMs(samples.nextLong())
            .commandCount(samples.nextLong())
            .limit();
    }

    private int hello(final MutableDirectBuffer buffer)
    {
        return new RunnerHelloEncoder().wrapAndApplyHeader(buffer, 0, header)
            .connection(samples.nextLong())
            .instance(samples.nextLong())
            .answered(samples.nextLong())
            .streamId(samples.nextInt())
            .wantsReplies(Flag.T)
            .endpoint("endpoint")
            .name("name")
            .limit();
    }

    private int status(final MutableDirectBuffer buffer)
    {
        return new RunnerStatusEncoder().wrapAndApplyHeader(buffer, 0, header)
            .replica(samples.nextLong())
            .epoch(samples.nextLong())
            .term(samples.nextLong())
            .txid(samples.nextLong())
            .instance(samples.nextLong())
            .session(samples.nextLong())
            .received(samples.nextLong())
            .lastSequence(samples.nextLong())
            .role(RoleCode.PRIMARY)
            .node("node")
            .addresses("addresses")
            .limit();
    }

    private int reply(final MutableDirectBuffer buffer)
    {
        return new RunnerReplyEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sequence(samples.nextLong())
            .epoch(samples.nextLong())
            .txid(samples.nextLong())
            .commandCrc(samples.nextInt())
            .code(ReplyCode.SKIPPED)
            .putBytes(SampleMessages.bytes(5), 0, 5)
            .limit();
    }

    private int replica(final MutableDirectBuffer buffer)
    {
        return new RunnerReplicaEncoder().wrapAndApplyHeader(buffer, 0, header)
            .pid(samples.nextLong())
            .writtenNs(samples.nextLong())
            .txid(samples.nextLong())
            .lagNs(samples.nextLong())
            .applyCount(samples.nextLong())
            .applyNs(samples.nextLong())
            .snapshotTxid(samples.nextLong())
            .snapshotAgeMs(samples.nextLong())
            .snapshotIntervalMs(samples.nextLong())
            .timerCount(samples.nextLong())
            .pendingOutputCount(samples.nextLong())
            .foreignFrameCount(samples.nextLong())
            .divergedFromTxid(samples.nextLong())
            .divergedToTxid(samples.nextLong())
            .gatewayCount(samples.nextInt())
            .applicationVersion(samples.nextInt())
            .logVersion(samples.nextInt())
            .role(RoleCode.PRIMARY)
            .market("market")
            .name("name")
            .node("node")
            .problem("problem")
            .limit();
    }

    private int timedTick(final MutableDirectBuffer buffer)
    {
        return new RunnerTimedTickEncoder().wrapAndApplyHeader(buffer, 0, header)
            .timeMs(samples.nextLong())
            .elapsedMs(samples.nextLong())
            .seenTxid(samples.nextLong())
            .outputMarketId(samples.nextLong())
            .outputLengthMax(samples.nextInt())
            .followsTimestamps(Flag.T)
            .putTick(SampleMessages.bytes(5), 0, 5)
            .limit();
    }

    private int snapshotRequest(final MutableDirectBuffer buffer)
    {
        return new RunnerSnapshotRequestEncoder().wrapAndApplyHeader(buffer, 0, header)
            .atPrimary(Flag.T)
            .limit();
    }

    private int sessionOpen(final MutableDirectBuffer buffer)
    {
        return new RunnerSessionOpenEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sender(samples.nextInt())
            .timeoutMs(samples.nextInt())
            .instance(samples.nextLong())
            .seenTxid(samples.nextLong())
            .firstSequence(samples.nextLong())
            .firstMessage(samples.nextLong())
            .principal("principal")
            .receivesMessages(Flag.T)
            .name("name")
            .limit();
    }

    private int sessionCommand(final MutableDirectBuffer buffer)
    {
        return new RunnerSessionCommandEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sender(samples.nextInt())
            .unanswered(samples.nextInt())
            .session(samples.nextLong())
            .sequence(samples.nextLong())
            .putBytes(SampleMessages.bytes(5), 0, 5)
            .limit();
    }

    private int confirm(final MutableDirectBuffer buffer)
    {
        return new RunnerConfirmEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sender(samples.nextInt())
            .session(samples.nextLong())
            .lastMessage(samples.nextLong())
            .closes(Flag.T)
            .limit();
    }

    private int timeout(final MutableDirectBuffer buffer)
    {
        return new RunnerTimeoutEncoder().wrapAndApplyHeader(buffer, 0, header)
            .term(samples.nextLong())
            .session(samples.nextLong())
            .usedTxid(samples.nextLong())
            .limit();
    }

    private int sessionHello(final MutableDirectBuffer buffer)
    {
        return new RunnerSessionHelloEncoder().wrapAndApplyHeader(buffer, 0, header)
            .lastMessage(samples.nextLong())
            .putHello(SampleMessages.bytes(5), 0, 5)
            .limit();
    }

    private int sessionStatus(final MutableDirectBuffer buffer)
    {
        return new RunnerSessionStatusEncoder().wrapAndApplyHeader(buffer, 0, header)
            .confirmedMessage(samples.nextLong())
            .lastMessage(samples.nextLong())
            .format(samples.nextInt())
            .code(SessionCode.TIMEOUT)
            .putStatus(SampleMessages.bytes(5), 0, 5)
            .limit();
    }

    private int orderedReply(final MutableDirectBuffer buffer)
    {
        return new RunnerOrderedReplyEncoder().wrapAndApplyHeader(buffer, 0, header)
            .afterMessage(samples.nextLong())
            .putReply(SampleMessages.bytes(5), 0, 5)
            .limit();
    }

    private int message(final MutableDirectBuffer buffer)
    {
        return new RunnerMessageEncoder().wrapAndApplyHeader(buffer, 0, header)
            .number(samples.nextLong())
            .afterSequence(samples.nextLong())
            .epoch(samples.nextLong())
            .txid(samples.nextLong())
            .putBytes(SampleMessages.bytes(5), 0, 5)
            .limit();
    }

    private int query(final MutableDirectBuffer buffer)
    {
        return new RunnerQueryEncoder().wrapAndApplyHeader(buffer, 0, header)
            .connection(samples.nextLong())
            .number(samples.nextLong())
            .putBytes(SampleMessages.bytes(5), 0, 5)
            .limit();
    }

    private int answer(final MutableDirectBuffer buffer)
    {
        return new RunnerAnswerEncoder().wrapAndApplyHeader(buffer, 0, header)
            .number(samples.nextLong())
            .txid(samples.nextLong())
            .failed(Flag.T)
            .putBytes(SampleMessages.bytes(5), 0, 5)
            .limit();
    }

    private int readiness(final MutableDirectBuffer buffer)
    {
        return new RunnerReadinessEncoder().wrapAndApplyHeader(buffer, 0, header)
            .marketId(samples.nextLong())
            .outputMarketId(samples.nextLong())
            .fromNodeId(samples.nextInt())
            .toNodeId(samples.nextInt())
            .readiness(samples.nextInt())
            .limit();
    }
}
