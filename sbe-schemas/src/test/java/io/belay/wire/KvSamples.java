package io.belay.wire;

import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvAnswerEncoder;
import io.belay.sbe.kv.KvBundleEncoder;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvCommandEncoder;
import io.belay.sbe.kv.KvFormatEncoder;
import io.belay.sbe.kv.KvHelloEncoder;
import io.belay.sbe.kv.KvPageEncoder;
import io.belay.sbe.kv.KvPinEncoder;
import io.belay.sbe.kv.KvReadEncoder;
import io.belay.sbe.kv.KvReplicaInfoEncoder;
import io.belay.sbe.kv.KvResultEncoder;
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
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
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
    }

    private void addFormat4()
    {
        samples.add("kv/KvFormat", (buffer) -> new KvFormatEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(samples.nextLong()).ticket(samples.nextLong()).capacity(samples.nextLong()).format((short)4)
            .creates(BooleanType.T).limit());
        samples.add("kv/KvTransaction", this::transaction);
        samples.add("kv/KvPin", (buffer) -> new KvPinEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(samples.nextLong()).ticket(samples.nextLong()).pin(samples.nextLong()).timestamp(samples.nextLong())
            .durationMs(unsigned()).limit());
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
            .lastTtlStart(samples.nextLong()).lastTtlTimestamp(samples.nextLong()).limit());
        samples.add("kv/KvStatisticsRequest", (buffer) -> new KvStatisticsRequestEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(samples.nextLong()).limit());
        samples.add("kv/KvStatistics", this::statistics);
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
