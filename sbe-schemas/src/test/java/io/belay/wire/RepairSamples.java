package io.belay.wire;

import io.belay.sbe.repair.EntryBundleEncoder;
import io.belay.sbe.repair.MessageHeaderEncoder;
import io.belay.sbe.repair.RepairRequestEncoder;
import io.belay.sbe.repair.RepairResponseEncoder;
import io.belay.sbe.repair.RepairResponseKind;
import org.agrona.MutableDirectBuffer;

/** The messages of journal repair and catch-up. */
final class RepairSamples
{
    private final SampleMessages samples;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    RepairSamples(final SampleMessages samples)
    {
        this.samples = samples;
    }

    void addAll()
    {
        samples.add("repair/RepairRequest", this::request);
        samples.add("repair/RepairResponse", this::response);
        samples.add("repair/EntryBundle", (buffer) ->
            new EntryBundleEncoder().wrapAndApplyHeader(buffer, 0, header).putEntries(new byte[]{1, 0, 3}, 0, 3).limit());
    }

    private int request(final MutableDirectBuffer buffer)
    {
        final RepairRequestEncoder encoder = new RepairRequestEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(samples.nextLong())
            .fromNodeId(0x0102);
        final RepairRequestEncoder.RangesEncoder ranges = encoder.rangesCount(2);
        for (int i = 0; i < 2; i++)
        {
            ranges.next().marketId(samples.nextLong()).firstPosition(samples.nextLong()).lastPosition(samples.nextLong());
        }

        return encoder.limit();
    }

    private int response(final MutableDirectBuffer buffer)
    {
        return new RepairResponseEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(samples.nextLong())
            .originJournalId(samples.nextLong())
            .entryLength(0x05060708)
            .chunkOffset(0x01020304)
            .kind(RepairResponseKind.END)
            .putBytes(new byte[]{1, 2, 3}, 0, 3)
            .limit();
    }
}
