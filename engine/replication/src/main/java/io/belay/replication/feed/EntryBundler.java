package io.belay.replication.feed;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.belay.sbe.repair.EntryBundleEncoder;
import io.belay.sbe.repair.MessageHeaderEncoder;
import io.belay.transport.OutboundStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Collects entries and batches in an EntryBundle message, so that they fill datagrams and share Aeron's headers. */
final class EntryBundler
{
    /** About what one system call can send. The length of each entry must also fit into 16 bits. */
    private static final int LENGTH_MAX = 60 << 10;
    private static final int LENGTH_OFFSET = MessageHeaderEncoder.ENCODED_LENGTH + EntryBundleEncoder.BLOCK_LENGTH;
    private static final int ENTRIES_OFFSET = LENGTH_OFFSET + EntryBundleEncoder.entriesHeaderLength();

    private final OutboundStream stream;
    private final UnsafeBuffer bundle = new UnsafeBuffer(new byte[LENGTH_MAX]);
    private int limit = ENTRIES_OFFSET;

    EntryBundler(final OutboundStream stream)
    {
        this.stream = stream;
        new EntryBundleEncoder().wrapAndApplyHeader(bundle, 0, new MessageHeaderEncoder());
    }

    boolean isEmpty()
    {
        return ENTRIES_OFFSET == limit;
    }

    /** Adds an entry, or returns false if it does not fit. */
    boolean add(final DirectBuffer buffer, final int offset, final int length)
    {
        if (limit + Short.BYTES + length > Math.min(LENGTH_MAX, stream.bulkLengthMax()))
        {
            return false;
        }

        bundle.putShort(limit, (short)length, LITTLE_ENDIAN);
        bundle.putBytes(limit + Short.BYTES, buffer, offset, length);
        limit += Short.BYTES + length;
        bundle.putInt(LENGTH_OFFSET, limit - ENTRIES_OFFSET, LITTLE_ENDIAN);

        return true;
    }

    /** Sends the collected entries, as bulk data unless an urgent message must follow them. Returns true if none remain. */
    boolean flush(final boolean isUrgent)
    {
        if (!isEmpty() && (isUrgent ? stream.offer(bundle, 0, limit) : stream.offerBulk(bundle, 0, limit)))
        {
            limit = ENTRIES_OFFSET;
        }

        return isEmpty();
    }
}
