package io.belay.wire;

import io.belay.sbe.wal.BooleanType;
import io.belay.sbe.wal.MessageHeaderEncoder;
import io.belay.sbe.wal.WalBatchEncoder;
import io.belay.support.api.PublicApi;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Arrays;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/** Encodes a WalBatch, see {@link FrameBatch}. Not thread-safe; allocates only while its buffer grows. */
@PublicApi
public final class FrameBatchBuilder
{
    private final Crc32c crc = new Crc32c();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final WalBatchEncoder encoder = new WalBatchEncoder();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[512]);
    private final FrameBatch batch = new FrameBatch();
    private int length;
    private int count;

    /** Starts a batch and returns the encoder on which the caller sets the fields of the first frame. */
    public WalBatchEncoder begin(final boolean isCompact)
    {
        length = FrameBatch.FRAMES_OFFSET;
        count = 0;

        return encoder.wrapAndApplyHeader(buffer, 0, header).compact(isCompact ? BooleanType.T : BooleanType.F);
    }

    /** Adds a frame. The caller keeps the batch within {@link FrameBatch#LENGTH_MAX}. */
    public void add(final DirectBuffer payload, final int offset, final int payloadLength)
    {
        final int end = length + FrameBatch.FRAME_HEADER_LENGTH + payloadLength;
        if (end > buffer.capacity())
        {
            buffer.wrap(Arrays.copyOf(buffer.byteArray(), BitUtil.findNextPositivePowerOfTwo(end)));
        }

        buffer.putInt(length, payloadLength, LITTLE_ENDIAN);
        buffer.putInt(length + Integer.BYTES, crc.compute(payload, offset, payloadLength), LITTLE_ENDIAN);
        buffer.putBytes(length + FrameBatch.FRAME_HEADER_LENGTH, payload, offset, payloadLength);
        length = end;
        count++;
    }

    /** Completes the batch, which stays valid until the next {@link #begin}. */
    public FrameBatch end()
    {
        encoder.frameCount(count);
        buffer.putInt(FrameBatch.FRAMES_OFFSET - Integer.BYTES, length - FrameBatch.FRAMES_OFFSET, LITTLE_ENDIAN);
        crc.seal(buffer, 0, length);

        return batch.wrap(buffer, 0);
    }
}
