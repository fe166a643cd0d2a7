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
 * Publishes messages that exceed Aeron's limit of an eighth of a term, so that a stream that rarely carries a frame of 1 MiB
 * needs 6 MiB of buffers instead of 48.
 * <p>
 * Only Aeron's publisher enforces that limit. Any subscriber reassembles consecutive fragments that lie in one term.
 */
final class LongMessages
{
    /** A padding frame is sent whole, so a long one would move the sender far past the receiver's window. */
    private static final int PADDING_BYTES = 32 << 10;

    private final ExclusivePublication publication;
    private final BufferClaim first = new BufferClaim();
    private final ExpandableArrayBuffer rest = new ExpandableArrayBuffer(0);
    private final DataHeaderFlyweight header = new DataHeaderFlyweight(new UnsafeBuffer(new byte[HEADER_LENGTH]));

    LongMessages(final ExclusivePublication publication)
    {
        this.publication = publication;
    }

    /** Publishes the whole message or none of it. Returns the same results as {@link Publication#offer}. */
    long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        final int payloadLength = publication.maxPayloadLength();
        final int framedLength = LogBufferDescriptor.computeFragmentedFrameLength(length, payloadLength);
        while (framedLength > publication.termBufferLength() - publication.termOffset())
        {
            final long padded = publication.appendPadding(PADDING_BYTES);
            if (padded < 0)
            {
                return padded; // ADMIN_ACTION once the next term has begun.
            }
        }

        long result = publication.tryClaim(payloadLength, first);
        if (result < 0)
        {
            return result;
        }

        result = Publication.BACK_PRESSURED;
        try
        {
            first.flags(FrameDescriptor.BEGIN_FRAG_FLAG).putBytes(buffer, offset, payloadLength);
            final int restLength = fragment(buffer, offset + payloadLength, length - payloadLength);

            // If this process dies, the driver pads an open claim. Extend the claim over the block, which may be incomplete.
            first.buffer().putInt(HeaderFlyweight.FRAME_LENGTH_FIELD_OFFSET, -framedLength, LITTLE_ENDIAN);
            result = publication.offerBlock(rest, 0, restLength);

            return result;
        }
        finally
        {
            if (result > 0)
            {
                first.commit();
            }
            else if (Publication.CLOSED != result)
            {
                first.abort();
            }
        }
    }

    /** Encodes the fragments that follow the claimed one, and returns their length. */
    private int fragment(final DirectBuffer buffer, final int offset, final int length)
    {
        header.putBytes(0, first.buffer(), 0, HEADER_LENGTH);
        int end = 0;
        for (int done = 0; done < length; done += publication.maxPayloadLength())
        {
            final int part = Math.min(length - done, publication.maxPayloadLength());
            final int alignedLength = BitUtil.align(HEADER_LENGTH + part, FrameDescriptor.FRAME_ALIGNMENT);
            header.termOffset(publication.termOffset() + end)
                .flags(done + part == length ? DataHeaderFlyweight.END_FLAG : 0)
                .frameLength(HEADER_LENGTH + part);
            rest.checkLimit(end + alignedLength);
            rest.putBytes(end, header, 0, HEADER_LENGTH);
            rest.putBytes(end + HEADER_LENGTH, buffer, offset + done, part);
            end += alignedLength;
        }

        return end;
    }
}
