package io.belay.fanout;

import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The entries of one market that have been read but not yet delivered, in order. Each record is an int32 length, an int32 number
 * of live frames (0 for a single entry), and the batch or entry. A batch is presented frame by frame, and expanded on request.
 */
final class UndeliveredEntries
{
    private static final int BYTES_MIN = 4096;
    private static final int HEADER_LENGTH = 2 * Integer.BYTES;

    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[BYTES_MIN]);
    private int head;
    private int tail;
    /** Created for the first batch. Positioned at the first entry while {@link #isBatch}. */
    private FrameBatch batch;

    // The fields of the first entry, decoded once.
    private boolean isBatch;
    private boolean isFrame;
    private int length;
    private int remaining;
    private long epoch;
    private long position;
    private long txid;
    private long hlc;

    boolean isEmpty()
    {
        return head == tail;
    }

    /** Appends a batch of {@code count} frames, or a single entry if that is 0. */
    void add(final DirectBuffer source, final int offset, final int sourceLength, final int count)
    {
        final int needed = recordLength(sourceLength);
        if (tail + needed > buffer.capacity())
        {
            compactOrGrow(needed);
        }

        buffer.putInt(tail, sourceLength);
        buffer.putInt(tail + Integer.BYTES, count);
        buffer.putBytes(tail + HEADER_LENGTH, source, offset, sourceLength);
        if (isEmpty())
        {
            decodeFirst();
        }

        tail += needed;
    }

    private static int recordLength(final int length)
    {
        return HEADER_LENGTH + BitUtil.align(length, Long.BYTES);
    }

    private void compactOrGrow(final int needed)
    {
        final int usedLength = tail - head;
        if (usedLength + needed <= buffer.capacity() / 2)
        {
            buffer.putBytes(0, buffer, head, usedLength);
        }
        else
        {
            final byte[] longer = new byte[Math.max(Math.addExact(usedLength, needed), Math.multiplyExact(2, buffer.capacity()))];
            buffer.getBytes(head, longer, 0, usedLength);
            buffer.wrap(longer);
        }

        head = 0;
        tail = usedLength;
        if (isBatch && usedLength > 0)
        {
            seek(batch.index());
        }
    }

    private void decodeFirst()
    {
        final int offset = head + HEADER_LENGTH;
        remaining = buffer.getInt(head + Integer.BYTES);
        isBatch = remaining > 0;
        isFrame = isBatch || Entry.WAL_FRAME == Entry.templateId(buffer, offset);
        length = buffer.getInt(head);
        epoch = Entry.epoch(buffer, offset);
        position = Entry.position(buffer, offset);
        txid = Entry.txid(buffer, offset);
        hlc = Entry.hlc(buffer, offset);
        if (isBatch)
        {
            seek(0);
        }
    }

    private void seek(final int index)
    {
        batch = (null == batch ? new FrameBatch() : batch).wrap(buffer, head + HEADER_LENGTH);
        for (int i = 0; i <= index; i++)
        {
            batch.next();
        }
    }

    /** Returns the buffer with the first entry. Each call expands a frame of a batch. */
    DirectBuffer buffer()
    {
        return isBatch ? batch.frame() : buffer;
    }

    /** Returns the offset of the first entry in {@link #buffer()}. */
    int offset()
    {
        return isBatch ? 0 : head + HEADER_LENGTH;
    }

    /** Points a view at the first entry. */
    CommittedFrame view(final CommittedFrame frame, final String market)
    {
        return isBatch ? frame.wrap(market, batch) : frame.wrap(market, buffer, head + HEADER_LENGTH, length);
    }

    boolean isFrame()
    {
        return isFrame;
    }

    long epoch()
    {
        return epoch;
    }

    long position()
    {
        return position;
    }

    long txid()
    {
        return txid;
    }

    long hlc()
    {
        return hlc;
    }

    /** Returns the number of frames that follow the first entry in its batch. */
    int restOfBatch()
    {
        return remaining - 1;
    }

    void removeFirst()
    {
        assert head < tail : "no entry is buffered after position " + position;

        if (--remaining > 0)
        {
            batch.next();
            position++;
            txid++;
            hlc++;
            assert batch.index() + remaining <= batch.count() :
                remaining + " frames remain at index " + batch.index() + " of a batch of " + batch.count();
            return;
        }

        head += recordLength(length);
        if (isEmpty())
        {
            clear();
        }
        else
        {
            decodeFirst();
        }
    }

    /** Removes the entries from a position on, which may be inside a batch. */
    void truncateFrom(final long first)
    {
        if (isEmpty() || first <= position)
        {
            clear();
            return;
        }

        remaining = (int)Math.min(remaining, first - position);
        int record = head;
        while (record < tail && Entry.position(buffer, record + HEADER_LENGTH) < first)
        {
            final long live = first - Entry.position(buffer, record + HEADER_LENGTH);
            buffer.putInt(record + Integer.BYTES, (int)Math.min(live, buffer.getInt(record + Integer.BYTES)));
            record += recordLength(buffer.getInt(record));
        }

        tail = record;
    }

    void clear()
    {
        head = 0;
        tail = 0;
    }
}
