package io.belay.wire;

import io.belay.sbe.lease.ClockReportEncoder;
import io.belay.sbe.lease.MessageHeaderEncoder;
import io.belay.sbe.lease.ReadLeaseGrantEncoder;
import io.belay.sbe.lease.ReadLeaseRequestEncoder;
import org.agrona.MutableDirectBuffer;

/** The messages of read leases and of clocks. */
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
}
