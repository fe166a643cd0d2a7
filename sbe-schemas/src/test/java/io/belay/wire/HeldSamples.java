package io.belay.wire;

import io.belay.sbe.client.HeldEncoder;
import io.belay.sbe.client.HeldRequestEncoder;
import io.belay.sbe.client.MessageHeaderEncoder;
import io.belay.sbe.wal.WalFrameHeldEncoder;
import org.agrona.MutableDirectBuffer;

/** Samples of the messages for early acknowledgements. */
final class HeldSamples
{
    private final SampleMessages samples;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    HeldSamples(final SampleMessages samples)
    {
        this.samples = samples;
    }

    void addAll()
    {
        samples.add("client/HeldRequest", this::heldRequest);
        samples.add("client/Held", this::held);
        samples.add("wal/WalFrameHeld", this::walFrameHeld);
    }

    private int heldRequest(final MutableDirectBuffer buffer)
    {
        return new HeldRequestEncoder().wrapAndApplyHeader(buffer, 0, header).clientSession(samples.nextLong()).limit();
    }

    private int held(final MutableDirectBuffer buffer)
    {
        return new HeldEncoder().wrapAndApplyHeader(buffer, 0, header)
            .marketId(samples.nextLong())
            .clientSequence(samples.nextLong())
            .epoch(samples.nextLong())
            .txid(samples.nextLong())
            .limit();
    }

    private int walFrameHeld(final MutableDirectBuffer buffer)
    {
        return new WalFrameHeldEncoder().wrapAndApplyHeader(buffer, 0, new io.belay.sbe.wal.MessageHeaderEncoder())
            .marketId(samples.nextLong())
            .epoch(samples.nextLong())
            .position(samples.nextLong())
            .journalId(samples.nextLong())
            .session(samples.nextLong())
            .limit();
    }
}
