package io.belay.wire;

import io.belay.sbe.lease.ClockReportEncoder;
import io.belay.sbe.lease.ForcedEpochNoticeEncoder;
import io.belay.sbe.lease.MarketListUpdateEncoder;
import io.belay.sbe.lease.MarketUseRequestEncoder;
import io.belay.sbe.lease.MarketUseResponseEncoder;
import io.belay.sbe.lease.MessageHeaderEncoder;
import io.belay.sbe.lease.ReadLeaseGrantEncoder;
import io.belay.sbe.lease.ReadLeaseRequestEncoder;
import org.agrona.MutableDirectBuffer;

/** The messages of read leases, clocks and the market list. */
final class LeaseSamples
{
    private final SampleMessages samples;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    LeaseSamples(final SampleMessages samples)
    {
        this.samples = samples;
    }

    void addAll()
    {
        samples.add("lease/ReadLeaseRequest", this::request);
        samples.add("lease/ReadLeaseGrant", this::grant);
        samples.add("lease/ClockReport", this::clockReport);
        samples.add("lease/ForcedEpochNotice", this::forcedEpochNotice);
        samples.add("lease/MarketListUpdate", this::marketListUpdate);
        samples.add("lease/MarketUseRequest", this::marketUseRequest);
        samples.add("lease/MarketUseResponse", this::marketUseResponse);
    }

    private int forcedEpochNotice(final MutableDirectBuffer buffer)
    {
        final ForcedEpochNoticeEncoder encoder = new ForcedEpochNoticeEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.marketId(1).epoch(2).originJournalId(3).fromNodeId(4).toNodeId(5)
            .forcedEpochsCount(1).next().epoch(6).previousEpoch(7).firstTxid(8);

        return encoder.limit();
    }

    private int clockReport(final MutableDirectBuffer buffer)
    {
        return new ClockReportEncoder().wrapAndApplyHeader(buffer, 0, header)
            .marketId(samples.nextLong())
            .timeMs(samples.nextLong())
            .fromNodeId(1)
            .toNodeId(2)
            .limit();
    }

    private int request(final MutableDirectBuffer buffer)
    {
        return new ReadLeaseRequestEncoder().wrapAndApplyHeader(buffer, 0, header)
            .marketId(samples.nextLong())
            .epoch(samples.nextLong())
            .sendTimeNs(samples.nextLong())
            .sendTimeMs(samples.nextLong())
            .limit();
    }

    private int grant(final MutableDirectBuffer buffer)
    {
        return new ReadLeaseGrantEncoder().wrapAndApplyHeader(buffer, 0, header)
            .marketId(samples.nextLong())
            .epoch(samples.nextLong())
            .sendTimeNs(samples.nextLong())
            .sendTimeMs(samples.nextLong())
            .journalId(samples.nextLong())
            .session(samples.nextLong())
            .limit();
    }

    private int marketListUpdate(final MutableDirectBuffer buffer)
    {
        return new MarketListUpdateEncoder().wrapAndApplyHeader(buffer, 0, header)
            .instance(1).journalId(2).digest(3).peerInstance(4).changeCount(5).receivedCount(6).appliedCount(7).firstChange(8)
            .freeCount(9).fromNodeId(10).toNodeId(11).putRecords(new byte[]{12, 13}, 0, 2).limit();
    }

    private int marketUseRequest(final MutableDirectBuffer buffer)
    {
        final MarketUseRequestEncoder encoder = new MarketUseRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(1).fromNodeId(2).toNodeId(3).marketsCount(1).next().marketId(4).lastTxid(5);

        return encoder.limit();
    }

    private int marketUseResponse(final MutableDirectBuffer buffer)
    {
        return new MarketUseResponseEncoder().wrapAndApplyHeader(buffer, 0, header)
            .correlationId(1).fromNodeId(2).toNodeId(3).putReason(new byte[]{'n', 'o'}, 0, 2).limit();
    }
}
