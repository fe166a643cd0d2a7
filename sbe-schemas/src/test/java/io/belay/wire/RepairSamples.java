package io.belay.wire;

import io.belay.sbe.repair.EntryBundleEncoder;
import io.belay.sbe.repair.FollowerEntriesEncoder;
import io.belay.sbe.repair.FollowerResponseCode;
import io.belay.sbe.repair.FollowerResponseEncoder;
import io.belay.sbe.repair.FollowerState;
import io.belay.sbe.repair.FollowerStatusEncoder;
import io.belay.sbe.repair.MessageHeaderEncoder;
import io.belay.sbe.repair.RepairRequestEncoder;
import io.belay.sbe.repair.RepairResponseEncoder;
import io.belay.sbe.repair.RepairResponseKind;
import org.agrona.MutableDirectBuffer;

/** The messages of journal repair, catch-up and followers. */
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
        samples.add("repair/FollowerStatus", this::followerStatus);
        samples.add("repair/FollowerResponse", this::followerResponse);
        samples.add("repair/FollowerEntries", (buffer) -> new FollowerEntriesEncoder().wrapAndApplyHeader(buffer, 0, header)
            .putEntries(new byte[]{1, 0, 0, 0, 3}, 0, 5).limit());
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

    private int followerStatus(final MutableDirectBuffer buffer)
    {
        final FollowerStatusEncoder encoder =
            new FollowerStatusEncoder().wrapAndApplyHeader(buffer, 0, header).fromNodeId(0x0102);
        encoder.marketsCount(1).next().marketId(samples.nextLong()).subscription(samples.nextLong())
            .durablePosition(samples.nextLong()).durableTxid(samples.nextLong()).originJournalId(samples.nextLong())
            .epoch(samples.nextLong()).epochPosition(samples.nextLong()).epochJournalId(samples.nextLong())
            .endPosition(samples.nextLong()).state(FollowerState.DIVERGED);

        return encoder.limit();
    }

    private int followerResponse(final MutableDirectBuffer buffer)
    {
        final FollowerResponseEncoder encoder =
            new FollowerResponseEncoder().wrapAndApplyHeader(buffer, 0, header).fromNodeId(0x0102);
        encoder.marketsCount(1).next().marketId(samples.nextLong()).subscription(samples.nextLong()).epoch(samples.nextLong())
            .committedPosition(samples.nextLong()).commonPosition(samples.nextLong()).sentPosition(samples.nextLong())
            .earlierEpoch(samples.nextLong()).code(FollowerResponseCode.DELETED);

        return encoder.limit();
    }
}
