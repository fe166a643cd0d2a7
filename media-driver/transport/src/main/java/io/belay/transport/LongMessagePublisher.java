package io.belay.transport;

import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Publishes messages that exceed Aeron's limit of an eighth of a term, so that a stream that occasionally carries a 1 MiB frame
 * needs 6 MiB of buffers instead of 48 MiB.
 * <p>
 * Only Aeron's publisher enforces that limit. Any subscriber reassembles consecutive fragments within one term.
 */
final class LongMessagePublisher
{
    /**
     * Padding is appended in pieces of this size. A padding frame is sent as a unit, so a long one would move the sender far
     * beyond the receiver's window.
     */
    static final int PADDING_BYTES = 32 << 10;

    private final ExclusivePublication publication;
    private final BufferClaim guard = new BufferClaim();
    private final ExpandableArrayBuffer block = new ExpandableArrayBuffer(0);
    private final DataHeaderFlyweight header = new DataHeaderFlyweight(new UnsafeBuffer(new byte[HEADER_LENGTH]));

    LongMessagePublisher(final ExclusivePublication publication)
    {
        this.publication = publication;
    }

    /** Publishes the whole message or none of it. Returns the same results as {@link Publication#offer}. */
    long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        final int framedLength =
            HEADER_LENGTH + LogBufferDescriptor.computeFragmentedFrameLength(length, publication.maxPayloadLength());
        while (framedLength > publication.termBufferLength() - publication.termOffset())
        {
            final long padded = publication.appendPadding(PADDING_BYTES);
            if (padded < 0)
            {
                return padded; // ADMIN_ACTION once the next term has begun.
            }
        }

        // The block must start within the window, and padding may have left little of it. So the claim before the block is empty.
        long result = publication.tryClaim(0, guard);
        if (result < 0)
        {
            return result;
        }

        result = Publication.BACK_PRESSURED;
        try
        {
            final int blockLength = fragment(buffer, offset, length);

            // If this process dies, the driver pads an open claim. Extend the claim over the block, which may be incomplete.
            guard.buffer().putInt(HeaderFlyweight.FRAME_LENGTH_FIELD_OFFSET, -framedLength, LITTLE_ENDIAN);
            result = publication.offerBlock(block, 0, blockLength);

            return result;
        }
        finally
        {
            if (Publication.CLOSED != result)
            {
                guard.abort(); // Readers skip the aborted claim as padding, and only then reach the block.
            }
        }
    }

    /** Encodes the fragments that follow the claim, and returns their length. */
    private int fragment(final DirectBuffer buffer, final int offset, final int length)
    {
        header.putBytes(0, guard.buffer(), 0, HEADER_LENGTH);
        int end = 0;
        for (int done = 0; done < length; done += publication.maxPayloadLength())
        {
            final int part = Math.min(length - done, publication.maxPayloadLength());
            final int alignedLength = BitUtil.align(HEADER_LENGTH + part, FrameDescriptor.FRAME_ALIGNMENT);
            final int beginFlag = 0 == done ? DataHeaderFlyweight.BEGIN_FLAG : 0;
            header.termOffset(publication.termOffset() + end)
                .flags((short)(beginFlag | (done + part == length ? DataHeaderFlyweight.END_FLAG : 0)))
                .frameLength(HEADER_LENGTH + part);
            block.checkLimit(end + alignedLength);
            block.putBytes(end, header, 0, HEADER_LENGTH);
            block.putBytes(end + HEADER_LENGTH, buffer, offset + done, part);
            end += alignedLength;
        }

        return end;
    }
}
