package io.belay.wire;

import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvAbortEncoder;
import io.belay.sbe.kv.KvAddressedCommandEncoder;
import io.belay.sbe.kv.KvAdvanceEncoder;
import io.belay.sbe.kv.KvAnswerEncoder;
import io.belay.sbe.kv.KvBundleEncoder;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvCommandEncoder;
import io.belay.sbe.kv.KvCommitEncoder;
import io.belay.sbe.kv.KvForgetEncoder;
import io.belay.sbe.kv.KvFormatEncoder;
import io.belay.sbe.kv.KvHelloEncoder;
import io.belay.sbe.kv.KvImportEncoder;
import io.belay.sbe.kv.KvMapEncoder;
import io.belay.sbe.kv.KvPageEncoder;
import io.belay.sbe.kv.KvPinEncoder;
import io.belay.sbe.kv.KvPrepareEncoder;
import io.belay.sbe.kv.KvRangeStepEncoder;
import io.belay.sbe.kv.KvReadEncoder;
import io.belay.sbe.kv.KvRefusalEncoder;
import io.belay.sbe.kv.KvReplicaInfoEncoder;
import io.belay.sbe.kv.KvResolveEncoder;
import io.belay.sbe.kv.KvResultEncoder;
import io.belay.sbe.kv.KvShardInfoEncoder;
import io.belay.sbe.kv.KvShardRequestEncoder;
import io.belay.sbe.kv.KvStateEncoder;
import io.belay.sbe.kv.KvStateExtensionEncoder;
import io.belay.sbe.kv.KvStatisticsEncoder;
import io.belay.sbe.kv.KvStatisticsRequestEncoder;
import io.belay.sbe.kv.KvStatusEncoder;
import io.belay.sbe.kv.KvTimeEncoder;
import io.belay.sbe.kv.KvTransactionEncoder;
import io.belay.sbe.kv.KvUpkeepEncoder;
import io.belay.sbe.kv.KvWatchEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.Operation;
import io.belay.sbe.kv.RangeStep;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;
import io.belay.sbe.kv.ResultCode;
import io.belay.sbe.kv.UpkeepKind;
import org.agrona.MutableDirectBuffer;

/** Samples of the key-value store's schema. */
final class KvSamples
{
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final SampleMessages samples;

    KvSamples(final SampleMessages samples)
    {
        this.samples = samples;
    }

    void addAll()
    {
        samples.add("kv/KvCommand", this::command);
        samples.add("kv/KvUpkeep", (buffer) -> new KvUpkeepEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(samples.nextLong()).ticket(samples.nextLong()).number(samples.nextLong()).kind(UpkeepKind.CAPACITY).limit());
        samples.add("kv/KvAnswer", (buffer) -> new KvAnswerEncoder().wrapAndApplyHeader(buffer, 0, header)
            .ticket(samples.nextLong()).start(samples.nextLong()).timestamp(samples.nextLong()).count(unsigned())
            .code(KvCode.TOO_LARGE).putKey(SampleMessages.bytes(5), 0, 5).limit());
        samples.add("kv/KvHello", (buffer) -> new KvHelloEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(samples.nextLong()).streamId(samples.nextInt()).follows(BooleanType.T).endpoint("10.0.0.7:40123").limit());
        samples.add("kv/KvStatus", (buffer) -> new KvStatusEncoder().wrapAndApplyHeader(buffer, 0, header)
            .conflicts(samples.nextLong()).snapshotTxid(samples.nextLong()).owner(BooleanType.T).ready(BooleanType.F)
            .putState(SampleMessages.bytes(9), 0, 9).node("alpha").market("stock").trouble("waits")
            .nodes("alpha 10.0.0.1:40100 10.0.0.1:40200").limit());
        samples.add("kv/KvRead", (buffer) -> new KvReadEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(samples.nextLong()).ticket(samples.nextLong()).timestamp(samples.nextLong()).countMax(unsigned())
            .valueOffset(unsigned()).mode(ReadMode.AT).kind(ReadKind.REVERSE_SCAN).keysOnly(BooleanType.T)
            .putFrom(SampleMessages.bytes(3), 0, 3).putTo(SampleMessages.bytes(5), 0, 5).limit());
        samples.add("kv/KvPage", this::page);
        samples.add("kv/KvState", (buffer) -> new KvStateEncoder().wrapAndApplyHeader(buffer, 0, header)
            .marketId(samples.nextLong()).epoch(samples.nextLong()).position(samples.nextLong()).txid(samples.nextLong())
            .hlc(samples.nextLong()).clock(samples.nextLong()).compacted(samples.nextLong()).capacity(samples.nextLong())
            .used(samples.nextLong()).keys(samples.nextLong()).oldVersions(samples.nextLong()).digest(samples.nextLong())
            .foreignCount(samples.nextLong()).foreignTxid(samples.nextLong()).limit());
        samples.add("kv/KvBundle", this::bundle);
        addFormat4();
        addSharding();
    }

    private void addFormat4()
    {
        samples.add("kv/KvFormat", (buffer) -> new KvFormatEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(samples.nextLong()).ticket(samples.nextLong()).capacity(samples.nextLong()).format((short)4)
            .creates(BooleanType.T).limit());
        samples.add("kv/KvTransaction", this::transaction);
        samples.add("kv/KvPin", (buffer) -> new KvPinEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(samples.nextLong()).ticket(samples.nextLong()).pin(samples.nextLong()).timestamp(samples.nextLong())
            .durationMs(unsigned()).sent(samples.nextLong()).limit());
        samples.add("kv/KvTime", (buffer) -> new KvTimeEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(samples.nextLong()).ticket(samples.nextLong()).ttlClock(samples.nextLong()).basis(samples.nextLong())
            .wallClock(samples.nextLong()).limit());
        samples.add("kv/KvResult", (buffer) -> new KvResultEncoder().wrapAndApplyHeader(buffer, 0, header)
            .ticket(samples.nextLong()).start(samples.nextLong()).timestamp(samples.nextLong()).count(unsigned())
            .attempt(samples.nextInt()).code(ResultCode.OUT_OF_BOUNDS).putKey(SampleMessages.bytes(5), 0, 5)
            .putSums(SampleMessages.bytes(8), 0, 8).limit());
        samples.add("kv/KvReplicaInfo", (buffer) -> new KvReplicaInfoEncoder().wrapAndApplyHeader(buffer, 0, header)
            .instance(samples.nextLong()).now(samples.nextLong()).format((short)3).newestFormat((short)4).limit());
        samples.add("kv/KvWatch", (buffer) -> new KvWatchEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(samples.nextLong()).ticket(samples.nextLong()).timestamp(samples.nextLong()).waitMs(500)
            .keysOnly(BooleanType.T).putFrom(SampleMessages.bytes(3), 0, 3).putTo(SampleMessages.bytes(5), 0, 5)
            .putLastKey(SampleMessages.bytes(4), 0, 4).limit());
        samples.add("kv/KvStateExtension", (buffer) -> new KvStateExtensionEncoder().wrapAndApplyHeader(buffer, 0, header)
            .liveBytes(samples.nextLong()).upgradedAt(samples.nextLong()).changesAfter(samples.nextLong())
            .shortenedTo(samples.nextLong()).pinCount(samples.nextLong()).clockEpoch(samples.nextLong())
            .ttlOffset(samples.nextLong()).ttlPausedAt(samples.nextLong()).ttlSetAt(samples.nextLong())
            .lastTtlStart(samples.nextLong()).lastTtlTimestamp(samples.nextLong()).lead(samples.nextLong())
            .importCount(samples.nextLong()).limit());
        samples.add("kv/KvStatisticsRequest", (buffer) -> new KvStatisticsRequestEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(samples.nextLong()).limit());
        samples.add("kv/KvStatistics", this::statistics);
    }

    private void addSharding()
    {
        samples.add("kv/KvPrepare", (buffer) -> new KvPrepareEncoder().wrapAndApplyHeader(buffer, 0, header)
            .primaryStart(samples.nextLong()).primarySequence(samples.nextLong()).primary("stock-2")
            .putCommand(SampleMessages.bytes(9), 0, 9).limit());
        samples.add("kv/KvCommit", (buffer) -> new KvCommitEncoder().wrapAndApplyHeader(buffer, 0, header)
            .floor(samples.nextLong()).secondaries("\nstock-3\n").putCommand(SampleMessages.bytes(9), 0, 9).limit());
        samples.add("kv/KvAbort", (buffer) -> new KvAbortEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(samples.nextLong()).ticket(samples.nextLong()).start(samples.nextLong()).client(samples.nextLong())
            .sequence(samples.nextLong()).limit());
        samples.add("kv/KvResolve", (buffer) -> new KvResolveEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(samples.nextLong()).ticket(samples.nextLong()).start(samples.nextLong()).client(samples.nextLong())
            .sequence(samples.nextLong()).timestamp(samples.nextLong()).limit());
        samples.add("kv/KvForget", (buffer) -> new KvForgetEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(samples.nextLong()).ticket(samples.nextLong()).putIds(SampleMessages.bytes(24), 0, 24).limit());
        samples.add("kv/KvAdvance", (buffer) -> new KvAdvanceEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(samples.nextLong()).ticket(samples.nextLong()).floor(samples.nextLong()).sent(samples.nextLong()).limit());
        samples.add("kv/KvRangeStep", (buffer) -> new KvRangeStepEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(samples.nextLong()).ticket(samples.nextLong()).transfer(samples.nextLong()).timestamp(samples.nextLong())
            .step(RangeStep.RULES).putFrom(SampleMessages.bytes(3), 0, 3).putTo(SampleMessages.bytes(5), 0, 5).peer("stock-2")
            .putUnroutable(SampleMessages.bytes(7), 0, 7).limit());
        samples.add("kv/KvImport", this::imports);
        samples.add("kv/KvMap", (buffer) -> new KvMapEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(samples.nextLong()).ticket(samples.nextLong()).putShardMap(SampleMessages.bytes(9), 0, 9).limit());
        samples.add("kv/KvShardRequest", (buffer) -> new KvShardRequestEncoder().wrapAndApplyHeader(buffer, 0, header)
            .timestampMax(samples.nextLong()).advanceTo(samples.nextLong()).rangesVersion(samples.nextLong())
            .subject(ReadSubject.DECISIONS).putRequest(SampleMessages.bytes(9), 0, 9).limit());
        samples.add("kv/KvRefusal", (buffer) -> new KvRefusalEncoder().wrapAndApplyHeader(buffer, 0, header)
            .ticket(samples.nextLong()).timestamp(samples.nextLong()).ageMs(samples.nextLong()).code(ResultCode.LOCKED)
            .read(BooleanType.T).putKey(SampleMessages.bytes(5), 0, 5).primary("stock-2").limit());
        samples.add("kv/KvShardInfo", (buffer) -> new KvShardInfoEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sharded(BooleanType.T).absent(BooleanType.F).changing(BooleanType.T).markets("stock,stock-2").limit());
        samples.add("kv/KvAddressedCommand", this::addressedCommand);
    }

    private int imports(final MutableDirectBuffer buffer)
    {
        final KvImportEncoder frame = new KvImportEncoder().wrapAndApplyHeader(buffer, 0, header);
        frame.session(samples.nextLong()).ticket(samples.nextLong()).transfer(samples.nextLong()).number(samples.nextLong())
            .itemsCount(2)
            .next().timestamp(samples.nextLong()).ttl(samples.nextLong()).valueOffset(unsigned()).partLength(2).keyLength(3)
            .next().timestamp(samples.nextLong()).ttl(samples.nextLong()).valueOffset(0).partLength(6).keyLength(4);

        return frame.putBytes(SampleMessages.bytes(15), 0, 15).limit();
    }

    private int addressedCommand(final MutableDirectBuffer buffer)
    {
        final KvAddressedCommandEncoder command = new KvAddressedCommandEncoder().wrapAndApplyHeader(buffer, 0, header);
        command.count(samples.nextLong()).sumsCount(2)
            .next().value(samples.nextLong()).index(1)
            .next().value(samples.nextLong()).index(999);

        return command.shard("stock-2").putCommand(SampleMessages.bytes(9), 0, 9).limit();
    }

    private int transaction(final MutableDirectBuffer buffer)
    {
        final KvTransactionEncoder command = new KvTransactionEncoder().wrapAndApplyHeader(buffer, 0, header);
        command.session(samples.nextLong()).ticket(samples.nextLong()).client(samples.nextLong()).sequence(samples.nextLong())
            .start(samples.nextLong()).sent(samples.nextLong()).previousStart(samples.nextLong())
            .previousSequence(samples.nextLong()).attempt(samples.nextInt()).opsCount(2)
            .next().number(samples.nextLong()).valueLength(16).keyLength(3).kind(Operation.ADD)
            .next().number(samples.nextLong()).valueLength(6).keyLength(4).kind(Operation.PUT_UNTIL);

        return command.putBytes(SampleMessages.bytes(29), 0, 29).limit();
    }

    private int statistics(final MutableDirectBuffer buffer)
    {
        final KvStatisticsEncoder statistics = new KvStatisticsEncoder().wrapAndApplyHeader(buffer, 0, header);
        statistics.valuesCount(2).next().value(samples.nextLong()).next().value(samples.nextLong());
        statistics.prefixesCount(2).next().conflicts(samples.nextLong()).length((short)0)
            .next().conflicts(samples.nextLong()).length((short)6);

        return statistics.putBytes(SampleMessages.bytes(6), 0, 6).limit();
    }

    private long unsigned()
    {
        return Integer.toUnsignedLong(samples.nextInt());
    }

    private int command(final MutableDirectBuffer buffer)
    {
        final KvCommandEncoder command = new KvCommandEncoder().wrapAndApplyHeader(buffer, 0, header);
        command.session(samples.nextLong()).ticket(samples.nextLong()).client(samples.nextLong()).sequence(samples.nextLong())
            .start(samples.nextLong()).opsCount(2)
            .next().number(samples.nextLong()).valueLength(0).keyLength(3).kind(OpKind.EXPECT)
            .next().number(60_000).valueLength(6).keyLength(4).kind(OpKind.PUT);

        return command.putBytes(SampleMessages.bytes(13), 0, 13).limit();
    }

    private int bundle(final MutableDirectBuffer buffer)
    {
        final KvBundleEncoder bundle = new KvBundleEncoder().wrapAndApplyHeader(buffer, 0, header);
        bundle.partsCount(2).next().length(3).next().length(6);

        return bundle.putBytes(SampleMessages.bytes(9), 0, 9).limit();
    }

    private int page(final MutableDirectBuffer buffer)
    {
        final KvPageEncoder page = new KvPageEncoder().wrapAndApplyHeader(buffer, 0, header);
        page.ticket(samples.nextLong()).timestamp(samples.nextLong()).code(KvCode.FUTURE).itemsCount(2)
            .next().timestamp(samples.nextLong()).expiry(samples.nextLong()).valueLength(2).partLength(2).keyLength(3)
            .next().timestamp(samples.nextLong()).expiry(samples.nextLong()).valueLength(unsigned()).partLength(6).keyLength(4);

        return page.putBytes(SampleMessages.bytes(15), 0, 15).putResume(SampleMessages.bytes(5), 0, 5).limit();
    }
}
