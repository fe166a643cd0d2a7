package io.belay.wire;

import io.belay.sbe.lease.MessageHeaderEncoder;
import io.belay.sbe.lease.ReadLeaseGrantEncoder;
import io.belay.sbe.lease.ReadLeaseRequestEncoder;
import org.agrona.MutableDirectBuffer;

/** The messages of read leases. */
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
