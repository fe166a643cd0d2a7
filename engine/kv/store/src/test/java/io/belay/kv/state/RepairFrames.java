package io.belay.kv.state;

import io.belay.kv.wire.UnroutableRanges;
import io.belay.sbe.kv.KvRangeStepEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.RangeStep;
import org.agrona.ExpandableArrayBuffer;

import java.util.Arrays;

/** Encodes steps for the keys from 'm' to the last one. */
public final class RepairFrames
{
    private RepairFrames()
    {
    }

    public static byte[] step(final RangeStep step, final long transfer, final long timestamp, final String peer)
    {
        final byte[] unroutable = UnroutableRanges.NONE.encode();
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final int length = new KvRangeStepEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .session(TestCommand.SESSION).ticket(1).transfer(transfer).timestamp(timestamp).step(step)
            .putFrom(new byte[]{ 'm' }, 0, 1).putTo(new byte[0], 0, 0).peer(peer)
            .putUnroutable(unroutable, 0, unroutable.length).limit();

        return Arrays.copyOf(buffer.byteArray(), length);
    }
}
