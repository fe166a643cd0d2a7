package io.belay.wire;

import io.belay.sbe.client.SessionFeaturesEncoder;
import io.belay.sbe.client.AppendBatchEncoder;
import io.belay.sbe.client.BooleanType;
import io.belay.sbe.client.MessageHeaderEncoder;
import io.belay.sbe.client.OutcomeKind;
import io.belay.sbe.client.OutcomeRangeEncoder;
import io.belay.sbe.client.RefusalCode;
import io.belay.sbe.wal.FeatureHeartbeatEncoder;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Samples of the messages that carry or negotiate batches. */
final class BatchSamples
{
    private final SampleMessages samples;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    BatchSamples(final SampleMessages samples)
    {
        this.samples = samples;
    }

    void addAll()
    {
        samples.add("wal/WalBatch", this::walBatch);
        samples.add("wal/FeatureHeartbeat", this::featureHeartbeat);
        samples.add("client/AppendBatch", this::appendBatch);
        samples.add("client/OutcomeRange", this::outcomeRange);
        samples.add("client/SessionFeatures", this::sessionFeatures);
    }

    private int walBatch(final MutableDirectBuffer buffer)
    {
        final FrameBatchBuilder builder = new FrameBatchBuilder();
        builder.begin(true)
            .marketId(samples.nextLong()).epoch(samples.nextLong()).position(samples.nextLong()).txid(samples.nextLong())
            .committedTxid(samples.nextLong()).hlc(samples.nextLong())
            .clientId(samples.nextLong()).clientSequence(samples.nextLong());
        for (final int length : new int[] {5, 0, 11})
        {
            builder.add(new UnsafeBuffer(SampleMessages.bytes(length)), 0, length);
        }
        final FrameBatch batch = builder.end();
        buffer.putBytes(0, batch.buffer(), batch.offset(), batch.length());

        return batch.length();
    }

    private int featureHeartbeat(final MutableDirectBuffer buffer)
    {
        return new FeatureHeartbeatEncoder().wrapAndApplyHeader(buffer, 0, new io.belay.sbe.wal.MessageHeaderEncoder())
            .replicaInstance(samples.nextLong()).journalId(samples.nextLong()).ownerInstance(samples.nextLong())
            .replicaNodeId(samples.nextShort()).features(samples.nextLong()).limit();
    }

    private int sessionFeatures(final MutableDirectBuffer buffer)
    {
        return new SessionFeaturesEncoder().wrapAndApplyHeader(buffer, 0, header)
            .clientSession(samples.nextLong()).features(samples.nextLong()).limit();
    }

    private int appendBatch(final MutableDirectBuffer buffer)
    {
        final AppendBatchEncoder encoder = new AppendBatchEncoder().wrapAndApplyHeader(buffer, 0, header)
            .clientSession(samples.nextLong()).clientSequence(samples.nextLong());
        final AppendBatchEncoder.RunsEncoder runs = encoder.runsCount(2);
        for (int count = 1; count <= 2; count++)
        {
            runs.next().marketId(samples.nextLong()).incarnation(samples.nextLong())
                .refusalsSeen(samples.nextShort()).appendCount(count);
        }
        final byte[] payloads = {2, 0, 0, 0, 'a', 'b', 0, 0, 0, 0, 1, 0, 0, 0, 'c'};

        return encoder.putPayloads(payloads, 0, payloads.length).limit();
    }

    private int outcomeRange(final MutableDirectBuffer buffer)
    {
        return new OutcomeRangeEncoder().wrapAndApplyHeader(buffer, 0, header)
            .kind(OutcomeKind.DURABLE).code(RefusalCode.NONE).w((short)2)
            .marketId(samples.nextLong()).clientSequence(samples.nextLong())
            .epoch(samples.nextLong()).txid(samples.nextLong()).hlc(samples.nextLong())
            .ownerTimeNs(samples.nextLong()).walTimeNs(samples.nextLong()).journalTimeNs(samples.nextLong())
            .standbyTimeNs(samples.nextLong()).outcomeTimeNs(samples.nextLong())
            .repeated(BooleanType.F).appendCount(samples.nextShort()).limit();
    }
}
