package io.belay.replication.internal.followerfeed;

import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** A queue of entries and batches. It allocates only when it grows. */
final class EntryQueue
{
    private static final int IDLE_CAPACITY_MAX = 64 << 10;

    private ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private int head;
    private int tail;
    private int peakBytes;

    boolean isEmpty()
    {
        return head == tail;
    }

    int bytes()
    {
        return tail - head;
    }

    void add(final DirectBuffer source, final int offset, final int length)
    {
        if (head > bytes())
        {
            buffer.putBytes(0, buffer, head, bytes());
            tail -= head;
            head = 0;
        }

        buffer.putInt(tail, length);
        buffer.putBytes(tail + Integer.BYTES, source, offset, length);
        tail += Integer.BYTES + length;
        peakBytes = Math.max(peakBytes, tail);
    }

    DirectBuffer buffer()
    {
        return buffer;
    }

    int firstOffset()
    {
        return head + Integer.BYTES;
    }

    int firstLength()
    {
        return buffer.getInt(head);
    }

    void removeFirst()
    {
        head = isEmpty() ? head : firstOffset() + firstLength();
    }

    void clear()
    {
        head = 0;
        tail = 0;
    }

    /** Releases a large buffer that has not been used since the last call. */
    void shrink()
    {
        if (0 == peakBytes && isEmpty() && buffer.capacity() > IDLE_CAPACITY_MAX)
        {
            buffer = new ExpandableArrayBuffer();
            clear();
        }

        peakBytes = 0;
    }
}
